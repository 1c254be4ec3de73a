/**
 * A leader that loses its power or its network closes no connection, and asking it often would cost it too much. So a
 * standby keeps a stream to each of the other voters, which name a new leader as soon as they know it.
 */

import { backoffMs, sleep } from '@understudy/waiting';
import type { ClusterReport } from '../records/member-view.js';
import type { StandbyReport } from '../records/standby-messages.js';
import type { Watch } from './contracts.js';
import { type ConnectToMember, reportTo } from './registration-link.js';
import { clusterOf, ReportExchange } from './report-exchange.js';

/** The backoff before a voter is dialled again. */
const BACKOFF = { baseMs: 250, maxMs: 8000 };

const EMPTY_REPORT: StandbyReport = {
  registration: '',
  name: '',
  peerUrls: [],
  clientUrls: [],
  zone: '',
  standbyOnly: false,
  minProtocol: 0,
  maxProtocol: 0,
  clusterId: 0,
  leaving: false,
  configIndex: 0,
};

export function watchVoter(connect: ConnectToMember): Watch {
  return async (peerUrls, registration, onLeader, signal) => {
    const report = { ...EMPTY_REPORT, registration, watch: true };
    let failures = 0;
    while (!signal.aborted) {
      const beganMs = performance.now();
      await reportTo(peerUrls, connect, signal, (stream, close) =>
        new ReportExchange({
          report: () => report,
          handle: (instruction) => {
            if (instruction.leader !== 0) onLeader(clusterOf(instruction), instruction.header?.raftTerm ?? 0);
            return null;
          },
          onTimeout: () => close('the voter does not answer'),
        }).run(stream),
      );
      failures = performance.now() - beganMs > BACKOFF.maxMs ? 1 : failures + 1;
      await sleep(backoffMs(failures, BACKOFF), signal);
    }
  };
}

/** Keeps one watch for each voter that does not lead. */
export class VoterWatches {
  readonly #begin: (peerUrls: readonly string[], signal: AbortSignal) => void;
  /** The running watches, by the voter's id and URLs. */
  readonly #running = new Map<string, AbortController>();

  constructor(begin: (peerUrls: readonly string[], signal: AbortSignal) => void) {
    this.#begin = begin;
  }

  /** Watches the voters of the cluster. Null stops all watches. */
  follow(cluster: ClusterReport | null): void {
    const voters = cluster?.members.filter(({ id, isLearner }) => !isLearner && id !== cluster.leaderId) ?? [];
    const wanted = new Map(voters.map(({ id, peerUrls }) => [`${id} ${peerUrls}`, peerUrls]));
    for (const [key, watch] of this.#running) {
      if (wanted.delete(key)) continue;
      this.#running.delete(key);
      watch.abort();
    }
    for (const [key, peerUrls] of wanted) {
      const watch = new AbortController();
      this.#running.set(key, watch);
      this.#begin(peerUrls, watch.signal);
    }
  }
}

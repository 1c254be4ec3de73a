/**
 * A leader that loses its power or its network closes no connection, and asking it often would cost it too much. So a
 * standby keeps a stream to each of the other voters, which name a new leader as soon as they know it.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { StandbyReport } from '@understudy/protocol';
import type { ClusterReport } from '@understudy/state-machine';
import { type Dial, SYSTEM_DIAL } from '../net/dial.js';
import { reportTo } from './registration-link.js';
import { clusterOf, ReportExchange } from './report-exchange.js';
import type { Watch } from './standby-loop.js';

/** The pause before a voter is dialled again doubles up to the last. One of an earlier release ends every stream. */
const FIRST_PAUSE_MS = 250;
const LAST_PAUSE_MS = 8000;

export function watchVoter(dial: Dial = SYSTEM_DIAL): Watch {
  return async (peerUrls, registration, onLeader, signal) => {
    // Without URLs, a leader of an earlier release does not take this for a registration.
    const report = StandbyReport.create({ registration, watch: true });
    let pauseMs = FIRST_PAUSE_MS;
    while (!signal.aborted) {
      const beganMs = performance.now();
      await reportTo(peerUrls, dial, signal, (stream, close) =>
        new ReportExchange({
          report: () => report,
          handle: (instruction) => {
            if (instruction.leader !== 0) onLeader(clusterOf(instruction), instruction.header?.raftTerm ?? 0);
            return null;
          },
          onSilence: () => close('the voter does not answer'),
        }).run(stream),
      );
      if (performance.now() - beganMs > LAST_PAUSE_MS) pauseMs = FIRST_PAUSE_MS;
      await delay(pauseMs, undefined, { signal }).catch(() => undefined);
      pauseMs = Math.min(2 * pauseMs, LAST_PAUSE_MS);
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

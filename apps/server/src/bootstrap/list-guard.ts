/**
 * Keeps the empty machines of a cluster folder from bootstrapping while their cluster runs elsewhere. It adds this
 * machine's objection to each probe of the list. Only the folder can lead the machine into a cluster; a caller cannot.
 */
import { type Wait, waitFor } from '@understudy/cluster/internal/bootstrap';
import { sameUrls } from '@understudy/cluster/internal/peers';
import type { Disk } from '@understudy/store';
import type { Config } from '../config/config.js';
import type { PeerPort } from '../peers/peer-port.js';
import type { Answers } from './decision.js';
import { type Caller, CallListener, callerIn, FIRST_CALL_MS, NEXT_CALL_MS } from './list-calls.js';
import { MachineList } from './machine-list.js';
import { refuseNestedData } from './nested-data.js';

const LISTENING = waitFor(
  `a cluster is bootstrapped only if no member of an existing one calls this machine for ${FIRST_CALL_MS / 1000} s`,
);

/** Undefined without a cluster folder. The peer port admits only callers with the folder's CA. */
export function guardList(
  { clusterDir, dataDir }: Pick<Config, 'clusterDir' | 'dataDir'>,
  port: Pick<PeerPort, 'onMembersRequest'>,
  disk: Disk,
): ListGuard | undefined {
  if (clusterDir === undefined) return undefined;
  const calls = new CallListener();
  port.onMembersRequest((_url, headers) => {
    const caller = callerIn(headers);
    if (caller !== null) calls.hear(caller, performance.now());
    return {};
  });
  return new ListGuard(calls, new MachineList(clusterDir.file), () => refuseNestedData(dataDir, disk));
}

export class ListGuard {
  readonly #firstUrls: readonly string[];

  constructor(
    private readonly calls: CallListener,
    private readonly list: MachineList,
    private readonly checkDataDir: () => Promise<void>,
  ) {
    this.#firstUrls = list.urls;
  }

  /** Rejects with ConfigError if a data directory has been moved into this one while the machine waited. */
  async probe(
    askList: () => Promise<Answers>,
    askOthers: (urls: readonly string[]) => Promise<Answers>,
  ): Promise<Answers> {
    const { calls, list } = this;
    // A listed machine that begins to call during the probe has just bootstrapped, and the next probe finds it.
    const { caller } = calls;
    if (caller !== null) await list.refresh();
    // The callers get the corrected list too, and stop calling when they restart. So this objection never ends.
    if (!sameUrls(list.urls, this.#firstUrls))
      return { ...(await askOthers(list.urls)), objection: waitForCorrectedList(list.file) };
    const answers = await askList();
    await this.checkDataDir();
    if (calls.hasWaitedEnough(performance.now())) return answers;
    return { ...answers, objection: caller === null ? LISTENING : waitForCaller(caller, list.file) };
  }
}

function waitForCaller({ name, peerUrl, clusterId }: Caller, file: string): Wait {
  return {
    kind: 'wait',
    reason: `${name} at ${peerUrl} calls as a member of cluster ${clusterId}, so this machine bootstraps no second cluster. To join that cluster, correct "machines" in ${file} on this machine; "ctl status" on ${name} prints the line, and no restart is needed. To get a new, empty cluster instead, stop that cluster; this machine goes on ${NEXT_CALL_MS / 1000} s after the last call`,
    topic: `called by ${clusterId}`,
    needsOperator: true,
  };
}

function waitForCorrectedList(file: string): Wait {
  const reason = `"machines" in ${file} has changed, but no member answers at its addresses. Start that cluster, or correct the list again. To bootstrap a new cluster from that list, restart this machine`;
  return { ...waitFor(reason), needsOperator: true };
}

/** Connects the verification and repair of a member's state to its peers, its operators and its metrics. */
import { once } from 'node:events';
import { etcdErrors, IntegrityService, RpcError, type ScrubResponse } from '@understudy/protocol';
import type { FeatureContext } from '../dispatch/feature.js';
import { STATE_LOST } from '../member/errors.js';
import type { Member } from '../member/member.js';
import { announceCorruption } from './announce.js';
import { HashCheck } from './hash-check.js';
import { integrityRegistry } from './integrity-metrics.js';
import { serveRecords } from './record-transfer.js';
import type { RepairDeps, RepairHost } from './repair-deps.js';
import { RepairPeers } from './repair-peers.js';
import { RepairSupervisor } from './repair-supervisor.js';
import { SetAsideStates } from './set-aside-states.js';

/** A repair that has verified and fetched nothing for so long is reported as unfinished. */
const STALL_MS = 3000;

export type IntegrityContext = Pick<RepairHost, 'reopen'> & Pick<RepairDeps, 'repair'>;

export function installIntegrity(context: FeatureContext & IntegrityContext): void {
  const { table, member, leaderCalls: calls, tasks, opened, reopen, repair } = context;
  const host: RepairHost = { ...opened, reopen };
  const { integrity } = member.state;
  const setAside = new SetAsideStates(host.states);
  const peers = new RepairPeers(member, calls, host);
  serveRecords(calls, async (name) => {
    if (member.isOutvoted) throw RpcError.from(STATE_LOST);
    return name === '' ? integrity : setAside.open(name);
  });
  table.add(IntegrityService.methods.scrub, () => scrub(member));
  member.metrics.include(integrityRegistry(member, host));
  announceCorruption(member, host);
  integrity.repairFrom(() => peers.sources());
  tasks.add(new RepairSupervisor({ member, repair, host, peers, setAside }));
  tasks.add({ stop: () => setAside.close() });
  if (member.config.hashCheckIntervalMs === 0) return;
  const check = tasks.add(new HashCheck({ member, calls, repair, outvotedState: host.outvotedState }));
  member.watchedProblems.push(() => check.problems());
}

/** Integrity.Scrub: verifies all records on request, and waits for their repair as long as it makes progress. */
async function scrub(member: Member): Promise<ScrubResponse> {
  if (member.isStateLost || member.isOutvoted) throw RpcError.from(STATE_LOST);
  const { integrity } = member.state;
  const before = integrity.status();
  await integrity.verify().catch((cause: unknown) => {
    throw RpcError.from(etcdErrors.stopped, { cause });
  });
  let status = integrity.status();
  while (status.corruption !== null) {
    const { repairedRecords, verifiedBytes } = status;
    await once(integrity, 'repaired', { signal: AbortSignal.timeout(STALL_MS) }).catch(() => undefined);
    status = integrity.status();
    if (status.corruption?.lacksCopies) break;
    if (status.repairedRecords === repairedRecords && status.verifiedBytes === verifiedBytes) break;
  }
  return {
    verifiedBytes: status.verifiedBytes - before.verifiedBytes,
    failedChecks: status.failedChecks - before.failedChecks,
    repairedRecords: status.repairedRecords - before.repairedRecords,
    corruption: status.corruption?.detail ?? '',
  };
}

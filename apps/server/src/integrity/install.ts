/** Connects the verification and repair of a member's state to its peers, its operators and its metrics. */
import { IntegrityService } from '@understudy/protocol';
import type { FeatureContext } from '../dispatch/feature.js';
import { announceCorruption } from './announce.js';
import { integrityRegistry } from './integrity-metrics.js';
import { serveRecords } from './record-transfer.js';
import type { RepairDeps, RepairHost } from './repair-deps.js';
import { RepairPeers } from './repair-peers.js';
import { RepairSupervisor } from './repair-supervisor.js';
import { scrub } from './scrub.js';
import { SetAsideStates } from './set-aside-states.js';

export type IntegrityContext = Pick<RepairHost, 'reopen'> & Pick<RepairDeps, 'repair'>;

export function installIntegrity(context: FeatureContext & IntegrityContext): void {
  const { table, member, leaderCalls: calls, tasks, opened, reopen, repair } = context;
  const host: RepairHost = { ...opened, reopen };
  const { integrity } = member.state;
  const setAside = new SetAsideStates(host.states);
  const peers = new RepairPeers(member, calls, host);
  serveRecords(calls, async (name) => (name === '' ? integrity : setAside.open(name)));
  table.add(IntegrityService.methods.scrub, () => scrub(member));
  member.metrics.include(integrityRegistry(member, host));
  announceCorruption(member, host);
  integrity.repairFrom(() => peers.sources());
  tasks.add(new RepairSupervisor({ member, repair, host, peers, setAside }));
  tasks.add({ stop: () => setAside.close() });
}

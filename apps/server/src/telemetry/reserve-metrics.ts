/** What the cluster has in reserve: machines, as the leader sees them, and memory for the state. */
import { type ClusterView, MemberRole, type StandbyView } from '@understudy/membership';
import type { Memory } from '@understudy/mvcc';
import type { Registry } from 'prom-client';
import { countBy } from './ladder-metrics.js';
import { type Row, Scraped } from './scraped.js';

/** The parts of a member that are read at a scrape. */
interface Source {
  readonly node: { readonly isLeader: boolean };
  readonly state: { readonly mvcc: { memory(): Memory } };
  readonly memory: { readonly own: Memory };
}

const ROLES = { voter: MemberRole.Voter, learner: MemberRole.Learner, reader: MemberRole.Reader };
const STANDBY_STATES = ['ready', 'barred', 'lost'] as const;

export function reserveRegistry({ node, state, memory }: Source, leader: { view(): ClusterView }): Registry {
  const scraped = new Scraped();
  const onLeader = (rows: (cluster: ClusterView) => Row[]) => (): Row[] => (node.isLeader ? rows(leader.view()) : []);
  scraped.gauges('understudy_ladder_members', 'Members by role, on the leader.', ['role'], onLeader(memberRows));
  scraped.gauges('understudy_ladder_standbys', 'Standbys by state, on the leader.', ['state'], onLeader(standbyRows));
  scraped.gauges('understudy_state_memory_bytes', 'Memory that the state is counted with.', ['area'], () =>
    memoryRows(state.mvcc.memory()),
  );
  scraped.gauges('understudy_state_memory_limit_bytes', 'Memory that this member has for the state.', ['area'], () =>
    memoryRows(memory.own),
  );
  return scraped.registry;
}

function memberRows({ members }: ClusterView): Row[] {
  return Object.entries(ROLES).map(([name, role]) => [{ role: name }, members.filter((m) => m.role === role).length]);
}

function standbyRows({ standbys, protocol }: ClusterView): Row[] {
  const counts = countBy(standbys, (standby) => stateOf(standby, protocol));
  return STANDBY_STATES.map((state) => [{ state }, counts.get(state) ?? 0]);
}

function stateOf(standby: StandbyView, version: number): (typeof STANDBY_STATES)[number] {
  const { connected, standbyOnly, drained, untrusted, protocol } = standby;
  if (!connected) return 'lost';
  const fits = protocol !== null && protocol.min <= version && version <= protocol.max;
  return fits && !standbyOnly && !drained && untrusted === undefined ? 'ready' : 'barred';
}

function memoryRows({ heapBytes, totalBytes }: Memory): Row[] {
  return [
    [{ area: 'heap' }, heapBytes],
    [{ area: 'total' }, totalBytes],
  ];
}

/** What the cluster has in reserve: machines, as the leader sees them, and memory for the state. */
import { type ClusterView, failureTolerance, MemberRole, type StandbyView, verdictOf } from '@understudy/membership';
import type { Memory } from '@understudy/mvcc';
import type { Registry } from 'prom-client';
import { type Row, Scraped } from './scraped.js';

/** The parts of a member that are read at a scrape. */
interface Source {
  readonly node: { readonly isLeader: boolean };
  readonly state: { readonly mvcc: { memory(): Memory } };
  readonly memory: { readonly own: Memory };
}

const ROLES = { voter: MemberRole.Voter, learner: MemberRole.Learner, reader: MemberRole.Reader };
const STANDBY_STATES = ['ready', 'unverified', 'barred', 'lost'] as const;

export function reserveRegistry({ node, state, memory }: Source, leader: { view(): ClusterView }): Registry {
  const scraped = new Scraped();
  const onLeader = (rows: (cluster: ClusterView) => Row[]) => (): Row[] => (node.isLeader ? rows(leader.view()) : []);
  scraped.gauges('understudy_ladder_members', 'Members by role, on the leader.', ['role'], onLeader(memberRows));
  scraped.gauges('understudy_ladder_standbys', 'Standbys by state, on the leader.', ['state'], onLeader(standbyRows));
  scraped.gauges(
    'understudy_ladder_failure_tolerance',
    'Failures of voters that the cluster survives, on the leader.',
    [],
    onLeader((view) => [[{}, failureTolerance(view)]]),
  );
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

function standbyRows(view: ClusterView): Row[] {
  const states = view.standbys.map((standby) => stateOf(view, standby));
  return STANDBY_STATES.map((state) => [{ state }, states.filter((one) => one === state).length]);
}

function stateOf(view: ClusterView, standby: StandbyView): (typeof STANDBY_STATES)[number] {
  if (!standby.connected) return 'lost';
  const { state } = verdictOf(view, standby);
  if (standby.standbyOnly || standby.drained || state === 'unfit') return 'barred';
  return state === 'fit' ? 'ready' : 'unverified';
}

function memoryRows({ heapBytes, totalBytes }: Memory): Row[] {
  return [
    [{ area: 'heap' }, heapBytes],
    [{ area: 'total' }, totalBytes],
  ];
}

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
  scraped.gauges(
    'understudy_ladder_members',
    'On the leader, the members by "role": voter, learner or reader.',
    ['role'],
    onLeader(memberRows),
  );
  scraped.gauges(
    'understudy_ladder_standbys',
    'On the leader, the standbys by "state": ready, unverified, barred (standby-only, drained or not eligible) or lost (not connected).',
    ['state'],
    onLeader(standbyRows),
  );
  scraped.gauges(
    'understudy_ladder_failure_tolerance',
    'On the leader, how many failures of voters the cluster survives, given the links between them.',
    [],
    onLeader((view) => [[{}, failureTolerance(view)]]),
  );
  scraped.gauges(
    'understudy_state_memory_bytes',
    'Memory that is counted for the state, by "area": heap or total.',
    ['area'],
    () => memoryRows(state.mvcc.memory()),
  );
  scraped.gauges(
    'understudy_state_memory_limit_bytes',
    'Memory that this member has for the state, by "area". Beyond it, writes are refused.',
    ['area'],
    () => memoryRows(memory.own),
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

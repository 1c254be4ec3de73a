// Small clusters whose machines leave or are scaled, and what must hold on their way to rest.
import { type Action, type ClusterView, type MemberView, plan } from '../../src/index.js';
import { NOW_MS, policy, silentFor, standby, view, voter } from '../views.js';
import { type Cluster, executeAction } from './carry-out.js';
import { healed } from './every-cluster.js';

const MAX_PLANS = 80;

export const votersOf = ({ members }: ClusterView): MemberView[] => members.filter(({ role }) => role === 'voter');
const isQuorum = (voters: readonly MemberView[]): boolean =>
  voters.filter(({ answers }) => answers).length * 2 > voters.length;

/** Every choice of `count` of the numbers below `of`, ascending. */
export function subsets(of: number, count: number, first = 0): number[][] {
  if (count === 0) return [[]];
  const firsts = Array.from({ length: Math.max(0, of - first) }, (_, place) => first + place);
  return firsts.flatMap((one) => subsets(of, count - 1, one + 1).map((rest) => [one, ...rest]));
}

/** Replicas in these zones, by ordinal. Those that do not vote stand by. */
export function replicaCluster(zones: string, voting: readonly number[], leader: number): Cluster {
  const machine = (ordinal: number) => ({ ordinal, zone: zones[ordinal] ?? '' });
  const standing = [...zones].map((_, ordinal) => ordinal).filter((ordinal) => !voting.includes(ordinal));
  const members = voting.map((ordinal) => voter(1 + ordinal, machine(ordinal)));
  const standbys = standing.map((ordinal) => standby(90 - ordinal, machine(ordinal)));
  const settings = policy({ activeSize: voting.length });
  return { view: view(members, { leaderId: 1 + leader, standbys }), policy: settings, nextId: 1_000 };
}

export type Fate = 'stays' | 'down' | 'leaves';

/** The first voter leads. `stops`: the machines that leave stop in any case, and their patience is at an end. */
export function leavingCluster(fates: readonly Fate[], spares: number, stops: boolean): Cluster {
  const leaving = { waitsUntilMs: stops ? NOW_MS : NOW_MS + 15_000, stops };
  const states = { stays: {}, down: silentFor(2_000), leaves: { leaving } };
  const members = fates.map((fate, place) => voter(1 + place, states[fate]));
  const standbys = Array.from({ length: spares }, (_, place) => standby(20 + place));
  return { view: view(members, { standbys }), policy: policy(), nextId: 1_000 };
}

export interface Way {
  readonly cluster: Cluster;
  /** The number of voters after each plan, beginning with the first. */
  readonly sizes: readonly number[];
  readonly actions: readonly Action[];
}

/** Carries out plans until there is nothing to do. Learners catch up at once. Throws if a rule is broken on the way. */
export function comeToRest(start: Cluster): Way {
  let cluster = start;
  const sizes = [votersOf(start.view).length];
  const actions: Action[] = [];
  const broken = (what: string): Error => new Error(`${what}:\n${actions.map(({ text }) => text).join('\n')}`);
  for (let plans = 0; plans < MAX_PLANS; plans++) {
    const planned = plan(cluster.view, cluster.policy, NOW_MS);
    const unexplained = cluster.view.members.filter(
      ({ id, leaving }) => leaving != null && !planned.holds.some(({ memberId }) => memberId === id),
    );
    if (planned.actions.length === 0) {
      if (unexplained.length > 0) throw broken('a member waits, and the plan does not say why');
      return { cluster, sizes, actions };
    }
    for (const action of planned.actions) {
      actions.push(action);
      cluster = executeAction(cluster, action, NOW_MS, { returns: true });
      const voters = votersOf(cluster.view);
      if (!isQuorum(voters)) throw broken('the quorum is lost');
      if (!voters.some(({ id, answers }) => id === cluster.view.leaderId && answers)) throw broken('nobody leads');
      // As the executor does.
      if (action.type === 'fix-active-size') break;
    }
    sizes.push(votersOf(cluster.view).length);
    cluster = { ...cluster, view: withLearnersInSync(cluster.view) };
  }
  throw broken('it does not come to rest');
}

function withLearnersInSync(before: ClusterView): ClusterView {
  const { members } = healed(before, NOW_MS);
  return { ...before, members: members.map((one, at) => (one.role === 'voter' ? (before.members[at] ?? one) : one)) };
}

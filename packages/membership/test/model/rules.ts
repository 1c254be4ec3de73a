// The rules of the planner (see REFERENCE.md), stated a second time in another form: each checks one view and one plan, and
// names the violation. Nothing of the planner's own logic is imported.
import type { Action, ClusterView, ConfigAction, MemberView, Plan, Policy } from '../../src/index.js';
import type { SparePolicy } from '../../src/internal/index.js';

const CONFIG = new Set(['promote', 'swap', 'remove', 'activate']);
const GENERAL = new Set(['paused', 'leadership-unconfirmed', 'nothing-committed', 'config-in-flight']);
const MINUTE_MS = 60_000;

export interface Case {
  readonly view: ClusterView;
  readonly policy: SparePolicy;
  readonly nowMs: number;
  readonly plan: Plan;
}

type Rule = (given: Case, action: Action) => string | false;

const byId = (view: ClusterView, id: number): MemberView | undefined => view.members.find((member) => member.id === id);
const votersOf = (view: ClusterView): MemberView[] => view.members.filter(({ role }) => role === 'voter');
const helps = (member: MemberView): boolean => member.answers && !member.recovering;

/** How many of these may fail before no majority of them is left. */
function spare(voters: readonly MemberView[]): number {
  return voters.filter(helps).length - (Math.floor(voters.length / 2) + 1);
}

function votersAfter(view: ClusterView, action: Action): MemberView[] {
  const voters = votersOf(view);
  const named = (ids: readonly number[]): MemberView[] => view.members.filter(({ id }) => ids.includes(id));
  if (action.type === 'promote') return [...voters, ...named(action.memberIds)];
  if (action.type === 'remove') return voters.filter(({ id }) => !action.memberIds.includes(id));
  if (action.type === 'swap')
    return [...voters.filter(({ id }) => id !== action.demoteId), ...named([action.promoteId])];
  return voters;
}

/** By an operator's word; whoever the automation brought for a drain does so only while that stands. */
const succeeds = (comer: MemberView, old: MemberView | undefined): boolean =>
  old?.role === 'voter' && comer.replaces === old.id && (comer.origin === 'operator' || old.draining);

const isLeaving = (voters: readonly MemberView[], member: MemberView): boolean =>
  member.draining || voters.some((other) => succeeds(other, member));

const removed = (view: ClusterView, action: Action): MemberView[] =>
  action.type === 'remove' ? view.members.filter(({ id }) => action.memberIds.includes(id)) : [];

const promotedIds = (action: Action): readonly number[] =>
  action.type === 'promote' ? action.memberIds : action.type === 'swap' ? [action.promoteId] : [];

function isFlapping({ track: { falls } }: MemberView, policy: Policy, nowMs: number): boolean {
  const windowMs = Math.max(MINUTE_MS, 6 * policy.stabilizationTimeMs);
  const [third, second, last] = falls.slice(-3);
  if (third === undefined || second === undefined || last === undefined) return false;
  return Math.max(second - third, last - second, nowMs - last) < windowMs;
}

const quietFor = (member: MemberView, nowMs: number): number =>
  member.answers || member.track.quietSinceMs === null ? -1 : nowMs - member.track.quietSinceMs;

const downFor = (member: MemberView, nowMs: number): number =>
  member.answers ? -1 : nowMs - (member.track.silentSinceMs ?? nowMs);

/** All voters work, and fewer pairs of them may share a zone if this machine takes the vote of `fromId`. */
function spreads(
  { view, policy }: Pick<Case, 'view' | 'policy'>,
  fromId: number,
  to: { zone: string } | undefined,
): boolean {
  const voters = votersOf(view);
  if (to === undefined || !voters.every(helps) || byId(view, fromId)?.pinned !== false) return false;
  const pairs = (all: readonly { zone: string }[]): number =>
    all.flatMap((a, at) => all.slice(at + 1).filter((b) => a.zone === b.zone || !a.zone || !b.zone)).length;
  const after = voters.map((voter) => (voter.id === fromId ? to : voter));
  return policy.spreadBy === 'zone' && policy.autoPromote.size && pairs(after) < pairs(voters);
}

/** By rule; the key names it in the list of planted mistakes. */
export const RULES: Readonly<Record<string, Rule>> = {
  'acts only as a confirmed leader': ({ view, policy }) =>
    (!view.leadershipConfirmed || !view.committedInTerm || policy.paused || spare(votersOf(view)) < 0) &&
    'acted though it must not',
  'one change at a time': ({ view, plan }) => {
    if (view.configInFlight || view.outgoingVoters.length > 0) return 'a change is under way';
    return (
      plan.actions.filter(({ type }) => CONFIG.has(type) || type === 'transfer-leadership').length > 1 && 'two changes'
    );
  },
  'is stamped': ({ view }, action) =>
    (action.term !== view.term || action.configIndex !== view.configIndex) && 'wrong term or config index',
  'no repair lowers the slack': ({ view, policy }, action) => {
    const before = spare(votersOf(view));
    const after = spare(votersAfter(view, action));
    if (after >= before) return false;
    if (action.type !== 'remove') return `${action.type} lowers it from ${before} to ${after}`;
    const one = votersAfter(view, action).length === 1;
    if (action.cause === 'drained' || action.cause === 'replaced')
      return after < 1 && !one && 'a departure leaves none';
    if (action.cause !== 'over-size' || policy.activeSize === 'auto') return `${action.cause} lowers it`;
    return after < Math.ceil(policy.activeSize / 2) - 1 && 'a shrink goes below the tolerance of the size';
  },
  'a voter that answers stays': ({ view }, action) => {
    const live = removed(view, action).filter(({ role, answers }) => role === 'voter' && answers);
    if (action.type !== 'remove' || live.length === 0) return false;
    if (!['over-size', 'drained', 'replaced'].includes(action.cause)) return `removed as ${action.cause}`;
    const rest = votersAfter(view, action);
    if (rest.length === 1) return !rest.every(helps) && 'the one that is left does not answer';
    return spare(rest) < 1 && 'no slack is left';
  },
  'the leader is never removed': ({ view }, action) =>
    (removed(view, action).some(({ id }) => id === view.leaderId) ||
      (action.type === 'swap' && action.demoteId === view.leaderId)) &&
    'it is the leader',
  'promotes only what is ready': ({ view, policy, nowMs }, action) => {
    for (const id of promotedIds(action)) {
      const member = byId(view, id);
      if (member?.role !== 'learner') return `${id} is a ${member?.role}`;
      if (isFlapping(member, policy, nowMs)) return `${id} is flapping`;
      if (!helps(member) || member.replication !== 'replicate') return `${id} does not replicate`;
      if (view.lastIndex - member.match > policy.promoteMaxLag) return `${id} lags`;
      const { closeSinceMs, lastRoundMs } = member.track;
      if (lastRoundMs === null || lastRoundMs > view.electionTimeoutMs) return `${id} is slow`;
      const awaited = member.promotion === 'join' || succeeds(member, byId(view, member.replaces));
      if (!awaited && (closeSinceMs === null || nowMs - closeSinceMs < policy.stabilizationTimeMs))
        return `${id} is young`;
      const { protocol } = member;
      if (protocol === null || protocol.min > view.protocol || protocol.max < view.protocol) return `${id}: protocol`;
      if (member.draining) return `${id} is draining`;
    }
    return false;
  },
  'promotes only what may be': ({ view, policy }, action) => {
    for (const id of promotedIds(action)) {
      const member = byId(view, id);
      if (member === undefined || succeeds(member, byId(view, member.replaces))) continue;
      if (member.promotion === 'manual') return `${id} waits for a command`;
      const isFailover = action.type === 'swap' && byId(view, action.demoteId)?.answers === false;
      if (member.promotion === 'failover' && !isFailover) return `${id} is for failover only`;
      if (member.promotion !== 'auto') continue;
      const { join, size, failover } = { ...policy.autoPromote, ...member.triggers };
      if (isFailover ? !failover : !join && !size) return `${id}: trigger off`;
      const isWanted = policy.activeSize !== 'auto' || votersOf(view).some(({ draining }) => draining);
      if (action.type === 'promote' && !isWanted && !join) return `${id} is not asked for`;
    }
    return false;
  },
  'keeps to the size': ({ view, policy }, action) => {
    if (policy.activeSize === 'auto') return action.type === 'remove' && action.cause === 'over-size' && 'it is auto';
    const stay = votersOf(view).filter((voter) => !isLeaving(votersOf(view), voter));
    if (action.type === 'promote') {
      const promoted = action.memberIds.flatMap((id) => byId(view, id) ?? []);
      const counted = promoted.filter((member) => !succeeds(member, byId(view, member.replaces)));
      return counted.length > 0 && stay.length + counted.length > policy.activeSize && 'more than activeSize';
    }
    if (action.type !== 'remove' || action.cause !== 'over-size') return false;
    const pinned = stay.filter((voter) => voter.pinned).length;
    return stay.length - pinned - action.memberIds.length < policy.activeSize && 'fewer than activeSize';
  },
  'raises the size only for what an operator added': ({ view, policy }, action) => {
    if (action.type !== 'fix-active-size' || policy.activeSize === 'auto') return false;
    if (policy.activeSizeBy === undefined) return 'an operator has set it';
    if (action.size <= policy.activeSize) return 'it does not rise';
    const added = view.members.filter(
      ({ role, pinned, origin, answers }) => pinned || (role === 'learner' && origin === 'operator' && answers),
    ).length;
    return (added === 0 || action.size > Math.max(3, policy.activeSize + added)) && `${added} were added`;
  },
  'never rests at two': ({ view, policy }, action) => {
    const after = votersAfter(view, action);
    if (after.length !== 2 || votersOf(view).length === 2 || policy.activeSize === 2) return false;
    // One that will never answer again is no third.
    if (action.type === 'remove') return policy.activeSize !== 1 && action.cause !== 'lost' && 'removed down to two';
    return after.filter((voter) => !isLeaving(after, voter)).length !== 1 && 'promoted to two';
  },
  'swaps a voter that is silent for long enough': ({ view, policy, nowMs }, action) => {
    if (action.type !== 'swap' || spreads({ view, policy }, action.demoteId, byId(view, action.promoteId)))
      return false;
    const voter = byId(view, action.demoteId);
    if (voter?.role !== 'voter' || voter.answers) return 'it answers, or is no voter';
    if (isFlapping(voter, policy, nowMs)) return false;
    if (!voter.started && nowMs - voter.addedAtMs < policy.learnerStallMs) return 'it is about to start';
    return quietFor(voter, nowMs) < policy.failoverAfterMs && 'too early';
  },
  'removes a silent voter only after the delay': ({ view, policy, nowMs }, action) => {
    if (action.type !== 'remove' || action.cause !== 'silent') return false;
    if (policy.activeSize === 'auto') return 'activeSize is not set';
    for (const member of removed(view, action)) {
      if (downFor(member, nowMs) < policy.removeDelayMs) return `${member.id}: too early`;
      if (quietFor(member, nowMs) < policy.failoverAfterMs) return `${member.id}: it answered just now`;
      if (member.role === 'voter' && isFlapping(member, policy, nowMs)) return `${member.id} is flapping`;
    }
    return false;
  },
  'removes as lost only who is, and is silent': ({ view, policy, nowMs }, action) => {
    if (action.type !== 'remove' || action.cause !== 'lost') return false;
    if (policy.activeSize === 'auto') return 'activeSize is not set';
    for (const member of removed(view, action)) {
      if (!member.lost || member.answers) return `${member.id} is not lost`;
      if (member.role === 'voter' && quietFor(member, nowMs) < policy.failoverAfterMs) return `${member.id}: too early`;
    }
    return false;
  },
  'undoes no command': ({ view, policy, nowMs }, action) => {
    if (action.type !== 'remove' || action.cause === 'lost') return false;
    for (const member of removed(view, action)) {
      if (action.cause === 'over-size') {
        if (member.role !== 'voter') return `${member.id} is no voter`;
        if (member.pinned) return `${member.id} is pinned`;
        continue;
      }
      const leaves = member.draining || votersOf(view).some((other) => other.replaces === member.id);
      // From three to one it is one step, and who is over-size goes along with who is drained.
      const goesAlong = policy.activeSize === 1 && action.memberIds.length === 2;
      const asked = (leaves || goesAlong) && (action.cause === 'drained' || action.cause === 'replaced');
      if (asked || (member.role === 'voter' && action.cause === 'silent')) continue;
      if (action.cause === 'drained' || action.cause === 'replaced') return `${member.id} was not asked away`;
      if (member.origin === 'automation' && action.cause !== 'silent') {
        if (action.cause === 'surplus') continue;
        const isDead = !member.answers && quietFor(member, nowMs) >= policy.failoverAfterMs;
        if (isDead && votersOf(view).every(({ answers }) => answers)) continue;
        const still = nowMs - Math.max(member.track.progressAtMs, member.addedAtMs);
        if (still < policy.learnerStallMs) return `${member.id} is not stalled`;
        continue;
      }
      if (policy.activeSize === 'auto') return `${member.id}: activeSize is not set`;
      if (!view.alarms.some(({ memberId }) => memberId === member.id)) return `${member.id}: no alarm before`;

      if (member.answers || downFor(member, nowMs) < policy.removeDelayMs) return `${member.id}: too early`;
    }
    return false;
  },
  'removes so many in a window': ({ view, policy, nowMs }, action) => {
    if (action.type !== 'remove') return false;
    const asked = ['drained', 'replaced', 'over-size'].includes(action.cause);
    const isDeadLearner =
      action.cause !== 'surplus' && removed(view, action).every(({ role, answers }) => role === 'learner' && !answers);
    const isExempt = action.cause === 'lost' ? view.exemptsLost === true : isDeadLearner;
    const neverVoted =
      action.cause === 'surplus' && removed(view, action).every(({ triggers }) => triggers.join !== false);
    const isFree = asked || neverVoted || (isExempt && policy.maxAutoRemovals > 0);
    if (isFree === action.automatic) return 'counts what it should not, or does not count what it should';
    const recent = view.removals.filter(({ atMs }) => atMs > nowMs - policy.removalWindowMs).length;
    return action.automatic && recent >= policy.maxAutoRemovals && `${recent} were removed`;
  },
  'hands over to a voter that can lead': ({ view }, action) => {
    if (action.type !== 'transfer-leadership') return false;
    const to = byId(view, action.toId);
    const fit = to?.role === 'voter' && helps(to) && to.replication === 'replicate' && to.id !== view.leaderId;
    return !fit && 'it cannot lead';
  },
  'takes a standby that can be taken': (given, action) => {
    const { view } = given;
    if (action.type !== 'reserve' && action.type !== 'activate') return false;
    const standby = view.standbys.find(({ registrationId }) => registrationId === action.registrationId);
    if (standby === undefined) return 'it is not there';
    if (standby.standbyOnly || standby.drained || !standby.connected) return 'it may not be, or is away';
    const { protocol, reservation } = standby;
    if (protocol === null || protocol.min > view.protocol || protocol.max < view.protocol) return 'protocol';
    if (action.type === 'reserve') {
      const released = given.plan.actions.some(
        (other) => other.type === 'release' && other.registrationId === action.registrationId,
      );
      return reservation !== null && !released && 'it is reserved';
    }
    return (reservation?.token !== action.token || reservation.term !== view.term) && 'its token does not hold';
  },
  'takes as many as are missing': (given, action) => {
    if (action.type !== 'reserve' && action.type !== 'activate') return false;
    const standby = given.view.standbys.find(({ registrationId }) => registrationId === action.registrationId);
    const { spareLearners, maxLearners } = given.policy;
    const learners = given.view.members.filter(({ role, answers }) => role === 'learner' && answers).length;
    if (spareLearners && learners < maxLearners) return false;
    const isMove = missingVoters(given) === 0 && spreads(given, action.forMemberId, standby);
    const missing = isMove ? 1 : missingVoters(given);
    const coming = isMove ? 0 : given.view.members.filter((member) => isComing(given, member)).length;
    if (action.type === 'activate') {
      if (learners >= maxLearners * (spareLearners ? 2 : 1)) return 'too many learners';
      return coming >= missing && `${coming} are coming, ${missing} are missing`;
    }
    const reserves = given.plan.actions.filter(({ type }) => type === 'reserve').length;
    return reserves + coming > missing && `${reserves} reserved, ${coming} coming, ${missing} missing`;
  },
  'keeps spare learners': ({ view, policy }, action) => {
    if (!policy.spareLearners || action.type !== 'remove' || action.cause !== 'surplus') return false;
    return view.members.filter(({ role }) => role === 'learner').length <= policy.maxLearners && 'it has a place';
  },
  'lets go of what it does not need': ({ view, plan }, action) => {
    if (action.type !== 'release') return false;
    const standby = view.standbys.find(({ registrationId }) => registrationId === action.registrationId);
    if (standby?.reservation?.token !== action.token) return 'not its token';
    const used = plan.actions.some(
      (other) => other.type === 'activate' && other.registrationId === action.registrationId,
    );
    return used && 'released and used';
  },
};

/** Places without a voter that answers, and voters that are drained. */
function missingVoters({ view, policy, nowMs }: Case): number {
  const stay = votersOf(view).filter((voter) => !isLeaving(votersOf(view), voter));
  const silent = stay.filter((voter) => !voter.answers || isFlapping(voter, policy, nowMs)).length;
  // Of three, one that is drained is to be replaced whatever the size.
  const leavesTwo = stay.length === 2 && votersOf(view).some(({ draining }) => draining);
  const wanted = policy.activeSize === 'auto' ? stay.length + (leavesTwo ? 1 : 0) : policy.activeSize;
  return silent + Math.max(0, wanted - stay.length);
}

/** A learner of the automation that is on its way to a place. */
function isComing({ view, policy, nowMs }: Case, member: MemberView): boolean {
  if (member.role !== 'learner' || member.origin !== 'automation' || member.draining) return false;
  if (member.promotion === 'manual' || member.lost || isFlapping(member, policy, nowMs)) return false;
  const { closeSinceMs, lastRoundMs, progressAtMs } = member.track;
  const isSlow = lastRoundMs === null || lastRoundMs > view.electionTimeoutMs;
  const stillMs = closeSinceMs === null ? nowMs - Math.max(progressAtMs, member.addedAtMs) : nowMs - closeSinceMs;
  if ((closeSinceMs === null || isSlow) && stillMs >= policy.learnerStallMs) return false;
  // Even within the limit of lag, only a shrinking lag is progress.
  if (member.track.behind && nowMs - Math.max(progressAtMs, member.addedAtMs) >= policy.learnerStallMs) return false;
  const beginsMs = member.started ? 0 : 10 * view.electionTimeoutMs;
  return quietFor(member, nowMs) < policy.failoverAfterMs + beginsMs;
}

/** `rule: what`, for each rule that this plan breaks. */
export function brokenRules(given: Case): string[] {
  const broken = given.plan.actions.flatMap((action) =>
    Object.entries(RULES).flatMap(([name, rule]) => {
      const found = rule(given, action);
      return found === false ? [] : [`${name}: ${found} (${action.text})`];
    }),
  );
  return [...broken, ...unexplained(given)];
}

const isConfig = (action: Action): action is ConfigAction => CONFIG.has(action.type);

/** Every learner that is not moved, and every voter that is silent or leaving and not moved, has its reason. */
function unexplained({ view, plan }: Case): string[] {
  const moved = plan.actions
    .filter(isConfig)
    .flatMap((action) =>
      action.type === 'swap' ? [action.promoteId, action.demoteId] : action.type === 'activate' ? [] : action.memberIds,
    );
  const handsOver = plan.actions.some(({ type }) => type === 'transfer-leadership') ? [view.leaderId] : [];
  const spoken = new Set([...moved, ...handsOver, ...plan.holds.map(({ memberId }) => memberId)]);
  // What stops everything is reason enough for each.
  const stopped = plan.holds.some(({ reason }) => GENERAL.has(reason));
  const silent = view.members.filter(
    (member) =>
      !spoken.has(member.id) &&
      (member.role === 'learner' ||
        (member.role === 'voter' && (!member.answers || isLeaving(votersOf(view), member)))),
  );
  const odd = [...plan.explain, ...plan.holds.map(({ text }) => text)].filter((text) =>
    /undefined|NaN|null|\[object/.test(text),
  );
  return [
    ...(stopped ? [] : silent.map(({ id, role }) => `gives a reason: none for the ${role} ${id}`)),
    ...odd.map((text) => `reads well: ${text}`),
  ];
}

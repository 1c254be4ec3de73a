/** Who votes once the leader has finished, what that waits for, and what is wrong with it. Pure. */
import { failureTolerance, type Problem, problemOf, takesPlaceOf, zoneTolerance } from '@understudy/membership';
import {
  evenVoterProblems,
  overSizeProblems,
  setSize,
  sizeChosenBy,
  underSizeProblems,
  withCommand,
  zoneProblems,
} from '@understudy/membership/internal';
import type { WhatIfOutcome } from '@understudy/protocol';
import { tolerance } from '../state/condition.js';
import { labelOf, some } from './machines.js';
import { advanced, type Model, type ModelMember, withMembers } from './model.js';
import { NEW_KEY } from './table-changes.js';
import { Timeline } from './timeline.js';

/**
 * `commanded` is the model just after the command, and `played` its complete timeline. Undefined if the quorum is lost, or
 * if the end is too many steps away. `furtherWarnings` are those that the model alone does not show.
 */
export function outcomeOf(
  before: Model,
  commanded: Model,
  played: Timeline | undefined,
  furtherWarnings: (end: Model) => Problem[] = () => [],
): WhatIfOutcome | undefined {
  const { paused } = commanded.policy;
  const unstarted = commanded.members.filter(({ started, origin }) => !started && origin === 'operator');
  const timeline = paused || unstarted.length > 0 ? playUnhindered(commanded, unstarted) : played;
  if (!timeline?.hasQuorum) return undefined;
  const end = timeline.model;
  const voters = votersOf(end);
  const isReached = namesOf(voters) === namesOf(votersOf(commanded));
  const awaited = voters.filter(({ id, key }) => key === NEW_KEY || unstarted.some((one) => one.id === id));
  const down = votersOf(commanded).filter(
    (one) => !one.answers && one.started && !one.lost && !isGoing(commanded, one),
  );
  const isPaused = paused && timeline.steps.some(({ type }) => MEMBER_CHANGES.includes(type));
  const who = `${namesOf(voters)} ${voters.length === 1 ? 'votes' : 'vote'}`;
  return {
    voters: voters.map(labelOf).sort(),
    text: `${isReached ? '' : 'Once the leader has finished, '}${who}; ${tolerance(failureTolerance(end))}.`,
    notes: [
      ...(isPaused ? ['The leader does nothing yet, since the automation is paused. Run "ctl resume".'] : []),
      ...(awaited.length > 0 ? [`This waits for ${namesOf(awaited)} to start.`] : []),
      ...(down.length > 0 ? [`This assumes that ${namesOf(down)} ${down.length === 1 ? 'stays' : 'stay'} down.`] : []),
      ...unfinished(timeline),
    ],
    warnings: [...warningsOf(before, end), ...furtherWarnings(end)],
  };
}

const MEMBER_CHANGES = ['promote', 'swap', 'remove', 'activate'];

function playUnhindered(model: Model, unstarted: readonly ModelMember[]): Timeline | undefined {
  const ids = unstarted.map(({ id }) => id);
  const running = withMembers(model, ids, {
    ...{ answers: true, started: true, inspection: undefined },
    protocol: { min: model.protocol, max: model.protocol },
  });
  const timeline = new Timeline(
    advanced({ ...running, policy: { ...model.policy, paused: false } }, model.nowMs),
    [],
    [],
  );
  return timeline.play() ? timeline : undefined;
}

/** Why voters that are to go are still there in the end, or why a learner cannot become the second voter. */
function unfinished(timeline: Timeline): string[] {
  const { model, holds } = timeline;
  return holds
    .filter(
      ({ memberId, reason }) =>
        reason === 'two-voters' || votersOf(model).some((voter) => voter.id === memberId && isGoing(model, voter)),
    )
    .map(({ text }) => `The leader has to wait: ${timeline.withNames(text)}.`);
}

/** Only the first warning has a remedy, since one change of the size settles all of them. */
function warningsOf(before: Model, end: Model): Problem[] {
  const { policy } = end;
  const warnings = [
    ...underSizeProblems(end, policy),
    ...overSizeProblems(end, policy),
    ...evenVoterProblems(end, policy),
    ...lostTolerance(before, end),
    ...lostZones(before, end),
  ];
  return warnings.map((warning, at) => (at === 0 ? warning : { ...warning, remedy: '', command: undefined }));
}

function lostTolerance(before: Model, end: Model): Problem[] {
  const [from, to] = [failureTolerance(before), failureTolerance(end)];
  if (to >= from) return [];
  const problem = problemOf('less-tolerance', null, `The failure tolerance falls from ${from} to ${to}`);
  const size = 2 * from + 1;
  if (votersOf(end).length >= size || sizeChosenBy(end, end.policy) === 'replicas')
    return [{ ...problem, remedy: 'Repair or replace the voters that are down or slow.' }];
  return [
    withCommand(problem, setSize(size), (command) => `If that is not intended, run ${command} with enough spares.`),
  ];
}

function lostZones(before: Model, end: Model): Problem[] {
  // A new member may name its zone only when it starts.
  if (votersOf(end).some(({ zone }) => zone === '')) return [];
  const fatal = (model: Model): string[] => zoneTolerance(model).flatMap((row) => (row.survivesLoss ? [] : row.zone));
  const zones = fatal(end);
  if (zones.length <= fatal(before).length) return [];
  const [problem = problemOf('zone-majority', null)] = zoneProblems(end, end.policy);
  return [{ ...problem, text: `The loss of zone ${zones.join(' or ')} would stop the cluster` }];
}

function isGoing({ members }: Model, voter: ModelMember): boolean {
  return voter.draining || members.some((other) => takesPlaceOf(other, voter));
}

function votersOf({ members }: Model): ModelMember[] {
  return members.filter(({ role }) => role === 'voter');
}

function namesOf(members: readonly ModelMember[]): string {
  return some(members.map(labelOf));
}

/** Answers a what-if on the leader: its present view becomes a model, on which the request is played. Changes nothing. */

import { namedMember } from '@understudy/cluster/internal/machine';
import { formatDuration, verdictOf } from '@understudy/membership';
import type { MvccStats } from '@understudy/mvcc';
import { type WhatIfRequest, WhatIfResponse } from '@understudy/protocol';
import { holdMessage } from '../../ladder/api/ladder-messages.js';
import { invalid } from '../../ladder/api/ladder-service.js';
import type { Ladder } from '../../ladder/ladder.js';
import type { Member } from '../../member/member.js';
import { tryCommand } from './commands.js';
import { labelOf, machineNamed, machinesIn, subjectOf } from './machines.js';
import { type Model, modelOf } from './model.js';
import { outcomeOf } from './outcome.js';
import type { SlowDisks } from './slow-disks.js';
import { summaryOf } from './summary.js';
import { withPolicy } from './table-changes.js';
import { Timeline } from './timeline.js';

export interface WhatIfDeps {
  readonly member: Member;
  readonly ladder: Ladder;
}

/** A copy of the state takes time for its bytes and for its records: see the sizing page. */
const COPY_BYTES_PER_SECOND = 128 * 1024 * 1024;
const COPY_RECORDS_PER_SECOND = 60_000;
const MAX_WORDS = 1000;

/** Throws an RpcError if the request is malformed, or names a machine that there is not. */
export function whatIf(deps: WhatIfDeps, request: WhatIfRequest, disks?: SlowDisks): WhatIfResponse {
  const { fail, failZones, policy: fields, command, ignorePaused } = request;
  if (fail.length + failZones.length + fields.length + (command?.peerUrls.length ?? 0) > MAX_WORDS) {
    throw invalid(`at most ${MAX_WORDS} machines, zones, settings and URLs can be given`);
  }
  const words = fields.map(({ name, value }) => `${name}=${value}`);
  const tried = deps.ladder.policy.tried(words);
  if (!tried.ok) throw invalid(tried.text);
  const model = presentModel(deps);
  const setsSize = fields.some(({ name }) => name === 'activeSize');
  if (setsSize && model.replicas != null)
    throw invalid('activeSize follows the number of replicas; scale them instead');
  const named = fail.map((word) => machineNamed(model, word));
  const failing = [...named, ...[...new Set(failZones)].flatMap((zone) => machinesIn(model, zone))];
  const subject =
    command === undefined || command.machine === '' || command.type === 'add' ? [] : [subjectOf(model, command)];

  const timeline = new Timeline(model, [...subject, ...named], failing);
  if (failing.length > 0) timeline.fail(failing, disks);
  if (ignorePaused && tried.policy.paused) words.push('paused=false');
  if (words.length > 0 && timeline.hasQuorum) {
    const { activeSizeBy: _fixed, ...byOperator } = tried.policy;
    const policy = { ...(setsSize ? byOperator : tried.policy), paused: tried.policy.paused && !ignorePaused };
    timeline.note('policy', `the policy becomes ${words.join(' ')}`, withPolicy(timeline.model, policy, setsSize));
  }
  let refusal = '';
  if (command !== undefined) {
    const given = tryCommand(timeline.model, command, { strict: deps.member.config.strictReconfigCheck });
    if (!timeline.hasQuorum) refusal = 'there would be no leader to carry it out';
    else if (given.ok) timeline.note('command', given.text, given.model);
    else refusal = timeline.withNames(given.text);
  }
  const commanded = timeline.model;
  const isComplete = timeline.play();
  const listWarnings = (end: Model) => (command?.type === 'drain' && deps.ladder.listed?.problemsOf(end)) || [];
  const outcome =
    refusal === '' ? outcomeOf(model, commanded, isComplete ? timeline : undefined, listWarnings) : undefined;
  const response = answer(deps.member, timeline, refusal, isComplete);
  return { ...response, outcome, assumptions: [...response.assumptions, ...unverifiedVoters(model, timeline.model)] };
}

/** One assumption for each machine that gets a vote without having been found fit. */
function unverifiedVoters(before: Model, after: Model): string[] {
  const voters = new Set(after.members.filter(({ role }) => role === 'voter').map(({ key }) => key));
  return [...before.members.filter(({ role }) => role !== 'voter'), ...before.standbys]
    .filter((machine) => voters.has(machine.key) && verdictOf(before, machine).state === 'unverified')
    .map((machine) => `${labelOf(machine)} is eligible to vote, which is unverified.`);
}

function presentModel({ member: { state, config }, ladder }: WhatIfDeps): Model {
  const view = ladder.executor.view();
  const members = view.members.map((member) => ({ ...member, ...namedMember(state, member.id) }));
  return modelOf(
    { ...view, members },
    {
      tables: state,
      confState: state.confState,
      policy: ladder.policy.policy,
      nowMs: performance.now(),
      copyMs: copyMs(state.mvcc.stats(), config.learnerBytesPerSecond),
      removedStandBy: config.onRemoval === 'standby',
    },
  );
}

/** In whole seconds. */
export function copyMs({ bytes, records }: Pick<MvccStats, 'bytes' | 'records'>, maxBytesPerSecond: number): number {
  const seconds = bytes / COPY_BYTES_PER_SECOND + records / COPY_RECORDS_PER_SECOND;
  return 1000 * Math.ceil(Math.max(1, seconds, maxBytesPerSecond && bytes / maxBytesPerSecond));
}

function answer(member: Member, timeline: Timeline, refusal: string, isComplete: boolean): WhatIfResponse {
  const { steps, model } = timeline;
  const counted = steps.length > 1 ? steps.slice(1) : steps;
  const copies = steps.some(({ type }) => type === 'in-sync');
  return WhatIfResponse.create({
    header: member.header(),
    summary: refusal === '' ? summaryOf(steps) : `The command would be refused: ${refusal}.`,
    refusal,
    steps,
    holds: timeline.holds.map((hold) => ({
      ...holdMessage(hold, model.nowMs),
      text: timeline.withNames(hold.text),
      waitMs: 0,
    })),
    lowestTolerance: Math.min(...counted.map(({ failureTolerance }) => failureTolerance)),
    losesQuorum: !timeline.hasQuorum,
    assumptions: [
      'Machines that are down stay down, and no other fails.',
      ...(copies ? [`A new member starts at once, and copies the data in about ${formatDuration(model.copyMs)}.`] : []),
      ...(isComplete ? [] : ['More would happen after the last step.']),
    ],
  });
}

/**
 * An operator's commands, tried on a model. Each is validated by the checks that `ladder/member-commands.ts` makes, and
 * applies the change that is proposed there.
 */

import { type NewMember, operatorChange } from '@understudy/cluster/internal/ladder';
import {
  type CheckOptions,
  type CheckResult,
  checkAddMember,
  checkDrain,
  checkDrainCancel,
  checkLeave,
  checkPromote,
  checkRemoveMember,
  checkReplace,
  checkUpdate,
  pickTransferTarget,
} from '@understudy/membership';
import { checkReplaceBySpare, type SizingCommand, sizeAfter } from '@understudy/membership/internal';
import type { WhatIfCommand } from '@understudy/protocol';
import { canonicalPeerUrls } from '../../ladder/api/cluster-service.js';
import { DEFAULT_LEAVE_MS } from '../../ladder/api/departure-service.js';
import { invalid, promotionOf } from '../../ladder/api/ladder-service.js';
import { whyNotRemovable } from '../../ladder/api/standbys.js';
import { withAutomaticSize } from './carry-out.js';
import { isMember, labelOf, quoted, subjectOf } from './machines.js';
import { type Model, type ModelMember, withLeader, withMembers, withStandby } from './model.js';
import { NEW_MEMBER, standbyAt, withChange, withTables } from './table-changes.js';

/** `text` is what the command does, or why it is refused. */
export type Tried =
  { readonly ok: true; readonly text: string; readonly model: Model } | { readonly ok: false; readonly text: string };

type Command = (model: Model, command: WhatIfCommand, options: CheckOptions) => Tried;
type MemberCommand = (model: Model, member: ModelMember, command: WhatIfCommand, options: CheckOptions) => Tried;

const ALLOWED = { ok: true } as const;
const ROLES = ['join', 'learner', 'reader', 'voter'] as const;

const checked = (check: CheckResult, text: string, change: () => Model): Tried =>
  check.ok ? { ok: true, text, model: change() } : check;

const onMember =
  (tried: MemberCommand): Command =>
  (model, command, options) => {
    const machine = subjectOf(model, command);
    if (isMember(machine)) return tried(model, machine, command, options);
    return { ok: false, text: `${labelOf(machine)} is a standby, not a member` };
  };

/** A command that may change a size that no operator has set. */
const sizing = (type: SizingCommand, tried: MemberCommand): Command =>
  onMember((model, member, command, options) => {
    const result = tried(model, member, command, options);
    const size = sizeAfter(model, model.policy, type, member.id);
    if (!result.ok || result.model === model || size === undefined) return result;
    return {
      ok: true,
      text: `${result.text}; activeSize becomes ${size}`,
      model: withAutomaticSize(result.model, size),
    };
  });

const COMMANDS: Readonly<Record<string, Command>> = {
  add,
  remove: sizing('remove', (model, { id, ...member }, _command, options) =>
    checked(checkRemoveMember(model, id, options), `${labelOf(member)} is removed${handOver(model, id).text}`, () =>
      withChange(handOver(model, id).model, operatorChange({ type: 'remove', id }, model.tables)),
    ),
  ),
  promote: sizing('promote', (model, member, _command, options) => {
    if (member.role === 'voter') return { ok: true, text: `${labelOf(member)} is a voter already`, model };
    return checked(checkPromote(model, member.id, model.policy, options), `${labelOf(member)} becomes a voter`, () =>
      withChange(model, operatorChange({ type: 'promote', id: member.id }, model.tables)),
    );
  }),
  demote: sizing('demote', (model, { id, ...member }, _command, options) => {
    if (member.role !== 'voter') return { ok: true, text: `${labelOf(member)} does not vote anyway`, model };
    const text = `${labelOf(member)} becomes a learner${handOver(model, id).text}`;
    return checked(checkRemoveMember(model, id, options), text, () =>
      withChange(handOver(model, id).model, operatorChange({ type: 'demote', id }, model.tables)),
    );
  }),
  replace: onMember(replace),
  update: onMember((model, member, command) => {
    const peerUrls = canonicalPeerUrls(command.peerUrls);
    return checked(checkUpdate(model, member.id, peerUrls), `${labelOf(member)} is reached at ${peerUrls}`, () =>
      withChange(model, operatorChange({ type: 'update', id: member.id, peerUrls }, model.tables)),
    );
  }),
  drain: sizing('drain', (model, member) => drain(model, member, ALLOWED)),
  'cancel-drain': sizing('cancel-drain', (model, member) =>
    checked(checkDrainCancel(model, member.id), `${labelOf(member)} stays`, () => withDrain(model, member.id, false)),
  ),
  leave: onMember(leave),
  'move-leader': onMember((model, member) => {
    const who = labelOf(member);
    if (member.id === model.leaderId) return { ok: true, text: `${who} leads already`, model };
    if (member.role !== 'voter') return { ok: false, text: `${who} is a ${member.role}; only voters can lead` };
    if (!member.answers || member.recovering) return { ok: false, text: `${who} is down, or is refetching its log` };
    return { ok: true, text: `${who} takes over as the leader`, model: withLeader(model, member.id) };
  }),
  approve: (model, command) => {
    const machine = subjectOf(model, command);
    if (isMember(machine)) return { ok: false, text: `${labelOf(machine)} is a member, not a standby` };
    const approved = withStandby(model, machine.registrationId, { untrusted: undefined });
    return { ok: true, text: `standby ${labelOf(machine)} is approved`, model: approved };
  },
  'remove-standby': (model, command) => {
    const machine = subjectOf(model, command);
    if (isMember(machine)) return { ok: false, text: `${labelOf(machine)} is a member, not a standby` };
    const obstacle = whyNotRemovable(machine);
    if (obstacle !== undefined) return { ok: false, text: obstacle };
    const removed = withTables(model, ({ standbys }) => standbys.forget({ registrations: [machine.key] }));
    return { ok: true, text: `standby ${labelOf(machine)} is removed`, model: removed };
  },
  pause: (model) => ({
    ok: true,
    text: 'the automation is paused',
    model: { ...model, policy: { ...model.policy, paused: true } },
  }),
  resume: (model) => ({
    ok: true,
    text: 'the automation resumes',
    model: { ...model, policy: { ...model.policy, paused: false } },
  }),
};

/** Throws an RpcError if the command is malformed, or names no machine. */
export function tryCommand(model: Model, command: WhatIfCommand, options: CheckOptions): Tried {
  const tried = Object.hasOwn(COMMANDS, command.type) ? COMMANDS[command.type] : undefined;
  if (tried !== undefined) return tried(model, command, options);
  throw invalid(`there is no command ${quoted(command.type)} to try; there are ${Object.keys(COMMANDS).join(', ')}`);
}

function add(model: Model, command: WhatIfCommand, options: CheckOptions): Tried {
  const role = ROLES.find((known) => known === (command.role || 'join'));
  if (role === undefined) throw invalid(`there is no role ${quoted(command.role)}; there are ${ROLES.join(', ')}`);
  if (command.promote !== '' && role !== 'learner') throw invalid(`a ${role} takes no promotion setting`);
  const machine = newcomer(model, command, command.machine);
  const check = checkAddMember(
    model,
    { id: model.lastId + 1, role, peerUrls: machine.peerUrls },
    model.policy,
    options,
  );
  const added = { ...machine, role, ...promotionOf(command.promote) };
  const text = `${machine.name} is added as a ${role === 'join' ? 'learner' : role}`;
  return checked(check, text, () => withNewMember(model, added));
}

function replace(model: Model, old: ModelMember, command: WhatIfCommand): Tried {
  if (command.peerUrls.length === 0) return drain(model, old, checkReplaceBySpare(model, old.id, model.policy));
  const machine = newcomer(model, command, command.name ?? '');
  const check = checkReplace(
    model,
    { id: model.lastId + 1, peerUrls: machine.peerUrls, replaces: old.id },
    model.policy,
  );
  return checked(check, `${machine.name} is added as a learner, to replace ${labelOf(old)}`, () =>
    withNewMember(model, { ...machine, role: 'join', replaces: old.id }),
  );
}

function drain(model: Model, member: ModelMember, before: CheckResult): Tried {
  const check = before.ok ? checkDrain(model, member.id, model.policy) : before;
  return checked(check, `${labelOf(member)} is drained`, () => withDrain(model, member.id, true));
}

function withDrain(model: Model, id: number, draining: boolean): Model {
  return withTables(model, ({ ladder, members }) => ladder.setDrain({ id, draining }, members));
}

function leave(model: Model, member: ModelMember, command: WhatIfCommand): Tried {
  const { policy, nowMs } = model;
  const waitMs = command.waitMs || DEFAULT_LEAVE_MS;
  const leaving = { waitsUntilMs: nowMs + waitMs / 2, stops: false };
  return checked(checkLeave(model, member.id, policy, nowMs), `${labelOf(member)} is asked to leave`, () =>
    withMembers(model, [member.id], { leaving, leavesUntilMs: nowMs + waitMs }),
  );
}

function newcomer(model: Model, command: WhatIfCommand, name: string): Pick<ModelMember, 'name' | 'peerUrls' | 'zone'> {
  const peerUrls = canonicalPeerUrls(command.peerUrls);
  return { name: name.slice(0, 256) || standbyAt(model, peerUrls)?.name || NEW_MEMBER, peerUrls, zone: command.zone };
}

function withNewMember(model: Model, { name, ...given }: NewMember & { readonly name: string }): Model {
  const id = model.lastId + 1;
  const change = operatorChange({ ...given, type: 'add', id, addedAtMs: 0 }, model.tables);
  return withMembers(withChange({ ...model, lastId: id }, change), [id], { name });
}

/** A leader gives up its vote only after it has handed over. */
function handOver(model: Model, id: number): { readonly model: Model; readonly text: string } {
  const target = pickTransferTarget(model);
  const successor = model.members.find((member) => target.ok && member.id === target.id);
  if (id !== model.leaderId || successor === undefined) return { model, text: '' };
  return {
    model: withLeader(model, successor.id),
    text: `, after it has handed over to a voter such as ${labelOf(successor)}`,
  };
}

/**
 * Which calls are recorded as commands, and in what words: those of `ctl`. They never have a password.
 */

import { nameById } from '@understudy/cluster/internal/machine';
import {
  AddedRole,
  AlarmAction,
  AlarmType,
  AuthService,
  ClusterService,
  DepartureService,
  isReadOnlyCall,
  LadderService,
  MaintenanceService,
  type MethodDescriptor,
  MigrationService,
} from '@understudy/protocol';
import type { Member } from '../../member/member.js';

/** The type of a change of users or roles. Only administrators may read its text. */
export const ACCESS_CHANGE = 'access';

export interface CommandWords {
  readonly type: string;
  readonly text: string;
  /** The command ends the membership of the member that got it. */
  readonly removesSelf?: boolean;
}

/** Undefined if this request is not recorded. */
type Words<Request> = (request: Request, member: Member) => CommandWords | undefined;

const row = <I extends object>({ path }: MethodDescriptor<I>, words: Words<I>) =>
  [path, words as Words<object>] as const;
const say = (type: string, ...words: readonly string[]): CommandWords => ({
  type,
  text: words.filter((word) => word !== '').join(' '),
});
const flag = (name: string, value: string): string => (value === '' ? '' : `--${name}=${value}`);
/** The commands accept a URL with a user and a password, and ignore both. */
const withoutLogin = (url: string): string => (url.includes('@') && URL.canParse(url) ? new URL(url).origin : url);
const urls = (peerUrls: readonly string[]): string => flag('peer-urls', peerUrls.map(withoutLogin).join());
const onMember =
  (type: string, command: string): Words<{ id: number }> =>
  ({ id }, { state }) =>
    say(type, command, nameById(state, id));
/** Names and keys may be any text, so they are quoted unless they are plain words. */
const onAccess = (command: string, ...names: readonly string[]): CommandWords =>
  say(ACCESS_CHANGE, command, ...names.map((name) => (/^[\w./@:-]+$/.test(name) ? name : JSON.stringify(name))));
const keyRange = ({ key, rangeEnd }: Record<'key' | 'rangeEnd', Uint8Array>): string[] =>
  (rangeEnd.length === 0 ? [key] : [key, rangeEnd]).map((bytes) => Buffer.from(bytes).toString());

const ROLE_FLAGS: ReadonlyMap<number, string> = new Map([
  [AddedRole.LEARNER, '--learner'],
  [AddedRole.READER, '--reader'],
  [AddedRole.VOTER, '--voter'],
]);

const PERMISSIONS = ['read', 'write', 'readwrite'];

const auth = AuthService.methods;
const cluster = ClusterService.methods;
const ladder = LadderService.methods;

const WORDS: ReadonlyMap<string, Words<object>> = new Map([
  row(cluster.memberAdd, ({ peerUrls, isLearner }) =>
    say('add', 'member add', urls(peerUrls), isLearner ? '--learner' : ''),
  ),
  row(cluster.memberRemove, ({ id }, member) => ({
    ...say('remove', 'member remove', nameById(member.state, id)),
    removesSelf: id === member.id,
  })),
  row(cluster.memberUpdate, ({ id, peerUrls }, { state }) =>
    say('update', 'member update', nameById(state, id), urls(peerUrls)),
  ),
  row(cluster.memberPromote, onMember('promote', 'member promote')),
  row(ladder.memberAdd, ({ peerUrls, role, promote, zone }) =>
    say('add', 'member add', urls(peerUrls), ROLE_FLAGS.get(role) ?? '', flag('promote', promote), flag('zone', zone)),
  ),
  row(ladder.memberPromote, onMember('promote', 'member promote')),
  row(ladder.memberDemote, onMember('demote', 'member demote')),
  row(ladder.memberReplace, ({ id, peerUrls }, { state }) =>
    say('replace', 'member replace', nameById(state, id), urls(peerUrls)),
  ),
  row(ladder.drain, ({ id, cancel }, { state }) =>
    say(cancel ? 'cancel-drain' : 'drain', 'drain', cancel ? '--cancel' : '', nameById(state, id)),
  ),
  row(ladder.policySet, ({ fields, reset }) =>
    say(
      'policy',
      'policy set',
      ...fields.map(({ name, value }) => `${name}=${value}`),
      ...reset.map((name) => `${name}=default`),
    ),
  ),
  row(DepartureService.methods.leave, ({ id, onlyAsks }, { id: own, state }) => {
    // Its caller retries it until the member has left.
    if (onlyAsks || state.ladder.leaveOf(id) !== undefined || state.members.get(id) === undefined) return undefined;
    return { ...say('leave', 'leave', nameById(state, id)), removesSelf: id === own };
  }),
  row(DepartureService.methods.cancelLeave, ({ id }, { state }) =>
    state.ladder.leaveOf(id) === undefined ? undefined : say('cancel-leave', 'leave', '--cancel', nameById(state, id)),
  ),
  row(ladder.pause, () => say('pause', 'pause')),
  row(ladder.resume, () => say('resume', 'resume')),
  row(ladder.standbyApprove, ({ standby }) => say('approve', 'standby approve', standby)),
  row(ladder.standbyRemove, ({ standby }) => say('remove-standby', 'standby remove', standby)),
  ...[MaintenanceService.methods.moveLeader, ladder.transferLeadership].map((method) =>
    row(method, ({ targetId }, { state }) => say('move-leader', 'move-leader', nameById(state, targetId))),
  ),
  row(MaintenanceService.methods.alarm, ({ action, alarm }) => {
    const verb = action === AlarmAction.ACTIVATE ? 'activate' : 'disarm';
    return say(
      verb,
      'alarm',
      verb,
      alarm === AlarmType.CORRUPT ? 'CORRUPT' : alarm === AlarmType.NOSPACE ? 'NOSPACE' : '',
    );
  }),
  row(
    MigrationService.methods.step,
    ({ claim }) => claim && say('migrate', 'migrate', claim.intent === 'follow' ? '' : claim.intent),
  ),
  row(auth.authEnable, () => say('auth-enable', 'auth enable')),
  row(auth.authDisable, () => say('auth-disable', 'auth disable')),
  row(auth.userAdd, ({ name }) => onAccess('user add', name)),
  row(auth.userDelete, ({ name }) => onAccess('user delete', name)),
  row(auth.userChangePassword, ({ name }) => onAccess('user passwd', name)),
  row(auth.userGrantRole, ({ user, role }) => onAccess('user grant-role', user, role)),
  row(auth.userRevokeRole, ({ name, role }) => onAccess('user revoke-role', name, role)),
  row(auth.roleAdd, ({ name }) => onAccess('role add', name)),
  row(auth.roleDelete, ({ role }) => onAccess('role delete', role)),
  row(
    auth.roleGrantPermission,
    ({ name, perm }) =>
      perm && onAccess('role grant-permission', name, PERMISSIONS[perm.permType] ?? '', ...keyRange(perm)),
  ),
  row(auth.roleRevokePermission, (request) => onAccess('role revoke-permission', request.role, ...keyRange(request))),
]);

/** Undefined if no call of the method is recorded. */
export function wordsFor(method: MethodDescriptor): Words<object> | undefined {
  const words = WORDS.get(method.path);
  return words && ((request, member) => (isReadOnlyCall(method, request) ? undefined : words(request, member)));
}

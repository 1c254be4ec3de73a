// member list, add, promote, demote, replace, remove and update.

import { ClientError } from '@understudy/client';
import {
  AddedRole,
  ClusterService,
  DemoteMemberResponse,
  etcdErrorName,
  type LadderMember,
  LadderService,
  type MemberAddResponse,
  type MemberPromoteResponse,
  type MemberRemoveResponse,
  ReplaceMemberResponse,
  type ResponseHeader,
} from '@understudy/protocol';
import type { Command } from 'commander';
import { completeWith } from '../completed-arguments.js';
import { badArgs, CtlError, ExitCode } from '../exit-code.js';
import { clusterDirOf } from '../global-flags.js';
import { lineWriter } from '../io.js';
import { memberIdOf, memberWord } from '../member-argument.js';
import { addressProblems, urlList } from '../member-urls.js';
import { nameNotes, sizeNotes, startNotes } from '../newcomer-notes.js';
import { hexId } from '../output/byte-text.js';
import { joinEnvironment, type Newcomer } from '../output/join-environment.js';
import { visible } from '../output/visible-text.js';
import { type CommandScope, type RunContext, withClient } from '../run-context.js';
import { sharedFlagsOf, withheldNotes } from '../shared-flags.js';
import { retireStandby, successorNamed } from '../standby-argument.js';
import { commandGroup } from './command-group.js';
import { CONSISTENCY, type ConsistencyFlag, isSerializable } from './consistency-flag.js';

const { methods } = ClusterService;
const ladder = LadderService.methods;

export function addMemberCommands(program: Command, context: RunContext): void {
  const group = commandGroup(program, 'member', 'the members of the cluster');
  addList(group, context);
  addAdd(group, context);
  addPromote(group, context);
  addDemote(group, context);
  addReplace(group, context);
  addRemove(group, context);
  addUpdate(group, context);
}

function addList(group: Command, context: RunContext): void {
  const command = group
    .command('list')
    .description('list all members')
    .option(...CONSISTENCY);
  command.action(async (flags: ConsistencyFlag) => {
    const linearizable = !isSerializable(flags);
    await withClient(context, command, async ({ client, printer }) => {
      printer.memberList(await client.call(methods.memberList, { linearizable }));
    });
  });
}

interface PeerUrlFlags {
  peerUrls?: string;
  clientUrls?: string;
}

export interface AddFlags extends PeerUrlFlags {
  learner?: boolean;
  reader?: boolean;
  voter?: boolean;
  promote?: string;
  zone?: string;
}

const PEER_URLS = ['--peer-urls <list>', 'where other members reach it: http://HOST:PORT, comma separated'] as const;
const CLIENT_URLS = [
  '--client-urls <list>',
  'where clients reach it (default: the host of its peer URL, the port of the others)',
] as const;

const ADD_HELP = `
At etcd, a member that is added without --learner votes at once. If etcd would have no quorum until
that member runs, the command needs --voter.

Example:
  ctl member add n4 --learner --peer-urls=http://10.0.0.4:2380 | grep ^UNDERSTUDY_ >n4.env
  set -a; . ./n4.env; understudy                # on the new machine
  ctl member promote n4                         # when "ctl status" shows it in sync
`;

function addAdd(group: Command, context: RunContext): void {
  const command = group
    .command('add')
    .description('add a member that votes once it is in sync, and print the environment that starts it');
  command
    .argument('[words...]')
    .usage('[options] <name>')
    .hook('preAction', refuseUrlArgument(1))
    .option(...PEER_URLS)
    .option(...CLIENT_URLS)
    .option('--learner', 'add it as a learner: it gets the log and does not vote until it is promoted')
    .option('--reader', 'add it as a reader: it gets the log, serves reads and never votes')
    .option('--voter', 'add it as a voter that counts in the quorum at once')
    .option(
      '--promote <when>',
      'when to promote a learner: manual, auto, or some of join,size,failover (default: manual)',
    )
    .option('--zone <name>', 'machines of one zone may fail together')
    .addHelpText('after', ADD_HELP);
  command.action(async (words: string[], flags: AddFlags) => {
    const [name] = words;
    if (name === undefined) throw badArgs('member name not provided');
    if (words.length > 1) throw badArgs('too many arguments');
    const peerUrls = peerUrlList(flags);
    const newcomer = newcomerOf(name, flags, clusterDirOf(command, context.io.env));
    const role = ROLES[roleWord(flags)];
    await withClient(context, command, async ({ client, printer }) => {
      // Before the change, which may cost the quorum.
      const [shared, taken] = await Promise.all([sharedFlagsOf(client), nameNotes(client, name, peerUrls)]);
      const isEtcd = client.serverKind === 'etcd';
      if (isEtcd && role === AddedRole.JOIN) await refuseLossOfQuorum({ client }, name);
      const answer = isEtcds(isEtcd ? { ...flags, voter: false } : flags)
        ? await client.call(methods.memberAdd, { name, peerUrls, isLearner: role === AddedRole.LEARNER })
        : await addByLadder({ client }, { name, peerUrls, role, promote: flags.promote ?? '', zone: flags.zone ?? '' });
      printer.memberAdd(name, answer, { ...newcomer, flags: shared.items, isEtcd });
      if (isEtcd && role !== AddedRole.LEARNER)
        warn(context, [`etcd counts ${name} as a voter at once; start it now.`]);
      warn(context, [...taken, ...startNotes(newcomer, answer), ...withheldNotes(newcomer, shared)]);
      warn(context, await sizeNotes(client, answer));
    });
  });
}

/** etcd itself refuses the change if too many voters are down, but never for a single voter. @throws CtlError */
async function refuseLossOfQuorum({ client }: Pick<CommandScope, 'client'>, name: string): Promise<void> {
  const voters = (await client.cluster.memberList()).members.filter(({ isLearner }) => !isLearner);
  const started = voters.filter(({ clientUrls }) => clientUrls.length > 0);
  if (2 * started.length > voters.length + 1) return;
  throw new CtlError(
    ExitCode.error,
    `etcd would count ${name} as a voter at once, and have no quorum until it runs; add it with --learner and promote it later, or accept the outage with --voter`,
  );
}

/** @throws CtlError if no server would start with this name or these URLs */
function newcomerOf(name: string, { clientUrls, peerUrls }: PeerUrlFlags, clusterDir: string | undefined): Newcomer {
  if (name === '' || name !== visible(name.trim()) || /[,=]/.test(name)) {
    throw badArgs(
      `${JSON.stringify(name)} cannot be a name: it must have no comma, "=", control character or space at its ends`,
    );
  }
  if (clusterDir !== undefined && urlList('peer-urls', peerUrls).some((url) => url.startsWith('http:'))) {
    throw badArgs('machines that run from a cluster folder use TLS; write https:// in --peer-urls');
  }
  return { name, clusterDir, clientUrls: urlList('client-urls', clientUrls) };
}

function warn({ io }: RunContext, warnings: readonly string[]): void {
  for (const warning of warnings) lineWriter(io.stderr)(`Warning: ${visible(warning)}`);
}

/** True if etcd's own method can express the request. */
function isEtcds({ reader, voter, promote, zone }: AddFlags): boolean {
  return reader !== true && voter !== true && promote === undefined && zone === undefined;
}

const ROLES = { join: AddedRole.JOIN, learner: AddedRole.LEARNER, reader: AddedRole.READER, voter: AddedRole.VOTER };

export function roleWord({ learner, reader, voter, promote }: AddFlags): keyof typeof ROLES {
  const asked = [learner, reader, voter].filter((flag) => flag === true);
  if (asked.length > 1) throw badArgs('--learner, --reader and --voter are mutually exclusive');
  if (promote !== undefined && learner !== true) throw badArgs('--promote is for a --learner');
  if (reader === true) return 'reader';
  if (voter === true) return 'voter';
  return learner === true ? 'learner' : 'join';
}

async function addByLadder(
  { client }: Pick<CommandScope, 'client'>,
  request: { name: string; peerUrls: string[]; role: AddedRole; promote: string; zone: string },
): Promise<MemberAddResponse> {
  const { header, member, members } = await client.call(ladder.memberAdd, request);
  return { header, member: member === undefined ? undefined : asEtcds(member), members: members.map(asEtcds) };
}

function asEtcds({ id, name, peerUrls, clientUrls, role }: LadderMember): MemberAddResponse['members'][number] {
  return { id, name, peerUrls, clientUrls, isLearner: role !== 'voter' };
}

function addPromote(group: Command, context: RunContext): void {
  const command = group.command('promote').description('make a learner that has caught up a voter');
  command.argument('[words...]').usage('[options] <name or id>');
  completeWith(command, 'member');
  command.action(async (words: string[]) => {
    const word = memberWord(words);
    await withClient(context, command, async (scope) => {
      const advice = `to give it a vote, run "ctl member replace VOTER ${word}", or raise activeSize`;
      const id = await memberIdOf(scope.client, word, advice);
      scope.printer.memberPromote(id, await promote(scope, id));
    });
  });
}

async function promote({ client }: CommandScope, id: number): Promise<MemberPromoteResponse> {
  try {
    const { header, members } = await client.call(ladder.memberPromote, { id });
    return { header, members: members.map(asEtcds) };
  } catch (error) {
    // The server has only etcd's methods.
    if (!(error instanceof ClientError) || error.code !== 'UNIMPLEMENTED') throw error;
    return client.call(methods.memberPromote, { id });
  }
}

function addDemote(group: Command, context: RunContext): void {
  const command = group.command('demote').description('make a voter a learner, which only a command promotes again');
  command.argument('[words...]').usage('[options] <name or id>');
  completeWith(command, 'member');
  command.action(async (words: string[]) => {
    const word = memberWord(words);
    await withClient(context, command, async ({ client, printer }) => {
      const id = await memberIdOf(client, word);
      const answer = await client.call(ladder.memberDemote, { id });
      const lines = [done(id, answer.changed ? 'demoted in' : 'does not vote in', answer.header)];
      printer.report({ type: DemoteMemberResponse, answer, lines, tables: [] });
    });
  });
}

function addReplace(group: Command, context: RunContext): void {
  const command = group
    .command('replace')
    .description(
      'have another machine take the place of a voter, which is removed then; without --peer-urls, a standby',
    );
  command
    .argument('[words...]')
    .usage('[options] <name or id> [new name or standby]')
    .hook('preAction', refuseUrlArgument(2))
    .option(...PEER_URLS)
    .option(...CLIENT_URLS)
    .option('--zone <name>', 'the zone of the new machine');
  completeWith(command, 'member');
  command.action(async (words: string[], flags: PeerUrlFlags & { zone?: string }) => {
    const word = memberWord(words.slice(0, 1));
    const [, name] = words;
    if (words.length > 2) throw badArgs('too many arguments');
    const peerUrls = flags.peerUrls === undefined ? [] : peerUrlList(flags);
    if (peerUrls.length > 0 && name === undefined) throw badArgs('name of the new member not provided');
    const newcomer = name === undefined ? undefined : newcomerOf(name, flags, clusterDirOf(command, context.io.env));
    await withClient(context, command, async (scope) => {
      const id = await memberIdOf(scope.client, word);
      if (newcomer === undefined || peerUrls.length === 0) await replaceBySpare(scope, id, name, flags.zone);
      else warn(context, await replaceByNewcomer(scope, { id, peerUrls, zone: flags.zone ?? '' }, newcomer));
    });
  });
}

async function replaceBySpare(
  { client, printer }: CommandScope,
  id: number,
  name?: string,
  zone?: string,
): Promise<void> {
  const standby = name === undefined ? undefined : await successorNamed(client, name);
  const successor = { peerUrls: standby?.peerUrls ?? [], zone: zone ?? standby?.zone ?? '' };
  const answer = await client.call(ladder.memberReplace, { id, name: standby?.name ?? name, ...successor });
  printer.report({
    type: ReplaceMemberResponse,
    answer,
    lines: [done(id, 'is replaced in', answer.header)],
    tables: [],
  });
}

/** Returns the warnings. */
async function replaceByNewcomer(
  { client, printer }: CommandScope,
  request: { id: number; peerUrls: string[]; zone: string },
  newcomer: Newcomer,
): Promise<string[]> {
  const { name } = newcomer;
  const [shared, taken] = await Promise.all([sharedFlagsOf(client), nameNotes(client, name, request.peerUrls)]);
  const answer = await client.call(ladder.memberReplace, { ...request, name });
  const { header, member, members } = answer;
  const added = { header, member: member && asEtcds(member), members: members.map(asEtcds) };
  const lines = [
    done(request.id, 'is replaced in', header),
    done(member?.id ?? 0, 'added to', header),
    '',
    ...joinEnvironment({ ...newcomer, flags: shared.items }, added),
  ];
  printer.report({ type: ReplaceMemberResponse, answer, lines, tables: [] });
  return [...taken, ...startNotes(newcomer, added), ...withheldNotes(newcomer, shared)];
}

function done(id: number, what: string, header: ResponseHeader | undefined): string {
  return `Member ${hexId(id)} ${what} cluster ${hexId(header?.clusterId ?? 0)}`;
}

const CREDENTIALS_STAY_VALID =
  'the machine\'s credentials stay valid: its certificate or secret lets it join again; if you no longer trust it, see "Shut a machine out" in the security reference';

function addRemove(group: Command, context: RunContext): void {
  const command = group.command('remove').description('remove a member');
  command.argument('[words...]').usage('[options] <name or id>');
  completeWith(command, 'member');
  command.action(async (words: string[]) => {
    const word = memberWord(words);
    await withClient(context, command, async ({ client, printer }) => {
      const id = await memberIdOf(client, word, retireStandby(word));
      // Before the change, after which this endpoint may be gone.
      const shared = await sharedFlagsOf(client).catch(() => undefined);
      const answer = await remove({ client }, id);
      printer.memberRemove(id, answer);
      const hasTls = answer.members.some(({ peerUrls }) => peerUrls.some((url) => url.startsWith('https:')));
      if (hasTls || shared?.withheld.includes('cluster-secret-file')) warn(context, [CREDENTIALS_STAY_VALID]);
    });
  });
}

async function remove({ client }: Pick<CommandScope, 'client'>, id: number): Promise<MemberRemoveResponse> {
  try {
    return await client.call(methods.memberRemove, { id });
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    const name = etcdErrorName(error.message);
    if (name !== 'memberNotEnoughStarted' && name !== 'unhealthy') throw error;
    // etcd's texts cover several reasons, and a preview names the one that applies.
    const preview = await client.ladder
      .whatIf({ command: { type: 'remove', machine: hexId(id) } })
      .catch(() => undefined);
    if (!preview?.refusal) throw error;
    const text =
      name === 'unhealthy'
        ? `${error.message} (${preview.refusal})`
        : `understudy: ${preview.refusal}; first add or start a machine that can replace it`;
    throw new CtlError(ExitCode.error, text, { cause: error });
  }
}

function addUpdate(group: Command, context: RunContext): void {
  const command = group.command('update').description('change the peer urls of a member');
  command
    .argument('[words...]')
    .usage('[options] <name or id>')
    .hook('preAction', refuseUrlArgument(1))
    .option(...PEER_URLS);
  completeWith(command, 'member');
  command.action(async (words: string[], flags: PeerUrlFlags) => {
    const word = memberWord(words);
    const peerUrls = peerUrlList(flags);
    await withClient(context, command, async ({ client, printer }) => {
      const id = await memberIdOf(client, word);
      const answer = await client.call(methods.memberUpdate, { id, peerUrls });
      printer.memberUpdate(id, answer);
      warn(context, addressProblems(answer.members));
    });
  });
}

/** A hook, so that it covers --dry-run too. The first `names` words may be names of the form HOST:PORT. */
function refuseUrlArgument(names: number): (command: Command) => void {
  return (command) => {
    if (command.opts<PeerUrlFlags>().peerUrls !== undefined) return;
    const url = command.args.find((word, at) => word.includes('://') || (at >= names && /:\d+$/.test(word)));
    if (url === undefined) return;
    throw badArgs(`give the peer URL as a flag: --peer-urls=${url.includes('://') ? url : `http://${url}`}`);
  };
}

function peerUrlList({ peerUrls }: PeerUrlFlags): string[] {
  const urls = urlList('peer-urls', peerUrls);
  if (urls.length === 0) throw badArgs('member peer urls not provided');
  return urls;
}

// migrate, with status, cutover and abort: the migration from a running etcd.
import { type Client, ClientError } from '@understudy/client';
import { parseLongDuration } from '@understudy/membership';
import { etcdErrorName, MigrationStatusResponse } from '@understudy/protocol';
import { type Command, Option } from 'commander';
import { endpointUrl } from '../client-endpoints.js';
import { badArgs } from '../exit-code.js';
import { clientFor, fromEnvironment, type GlobalFlags, proofFor } from '../global-flags.js';
import { type Io, lineWriter } from '../io.js';
import type { CutoverOptions } from '../migrate/cutover.js';
import type { Move } from '../migrate/move.js';
import type { Report } from '../output/report.js';
import { askPassword } from '../password.js';
import { type RunContext, withClient } from '../run-context.js';
import { unknownCommand } from '../suggestions.js';

interface SourceFlags {
  from?: string;
  fromCacert?: string;
  fromCert?: string;
  fromKey?: string;
  fromUser?: string;
  fromPassword?: string;
  fromInsecureSkipTlsVerify?: boolean;
}

interface CutoverFlags {
  assumeStopped?: string;
  stopCommand?: string;
  etcdStopped?: boolean;
  downFor?: string;
  dryRun?: boolean;
}

/** Longer than the restart delay of common systemd units, and than the kubelet's first backoff. */
const DOWN_FOR = '15s';
const DRY_RUN = 'only check capacity, alarms, members and authentication of both sides';

const HELP = `
"migrate" copies etcd into this cluster, which must be empty, and follows it. Leave it running, and finish with
"migrate cutover". After an interruption, each command resumes where it stopped. Until the cutover ends, this cluster refuses
clients; start its servers with --await-migration, so that it does so from the beginning.
--endpoints, --cacert and --user are for this cluster; the --from flags are for etcd.`;

export function addMigrateCommands(program: Command, context: RunContext): void {
  const group = program.command('migrate').description('migrate a running etcd into this cluster, with its revisions');
  group
    .argument('[words...]')
    .usage('[command] [options]')
    .option('--from <list>', 'endpoints of etcd, comma separated (default: those of the migration in progress)')
    .option('--from-cacert <file>', 'trust an etcd whose certificate this CA bundle signed')
    .option('--from-cert <file>', 'client certificate for etcd')
    .option('--from-key <file>', 'key of that certificate')
    .option('--from-user <name[:password]>', 'a user of etcd with the role root; without a password it is asked for')
    .option('--from-password <password>', 'the password, if --from-user has none')
    .option('--from-insecure-skip-tls-verify', 'do not verify the certificate of etcd (for tests only)')
    .option('--dry-run', DRY_RUN)
    .addHelpText('after', HELP)
    .action(async ([word]: string[], flags: { dryRun?: boolean }) => {
      if (word !== undefined) throw unknownCommand(group, word);
      await moving(context, group, async (move) => (await import('../migrate/follow.js')).follow(move, flags));
    });

  const status = group.command('status').description('the phase of the migration, and how far this cluster is behind');
  status.action(() =>
    withClient(context, status, async ({ client, printer }) => {
      const { migrationStatusOf } = await import('../migrate/target.js');
      printer.report(statusReport(await migrationStatusOf(client)));
    }),
  );

  const cutover = group
    .command('cutover')
    .description('fence etcd, verify that both sides match, and open this cluster once you have stopped etcd')
    .option(
      '--assume-stopped <names>',
      'members of etcd that you know to be stopped, although their machines are unreachable',
    )
    .option(
      '--stop-command <command>',
      'shell command that stops every member of etcd and keeps it stopped; exit code 0 confirms that',
    )
    .addOption(
      new Option(
        '--etcd-stopped',
        'confirm that you have stopped every member, and finish a cutover that waits for that',
      ).conflicts('stopCommand'),
    )
    .option(
      '--down-for <duration>',
      `without a confirmation, how long etcd must stay down; longer than its supervisor takes to restart it (default: ${DOWN_FOR})`,
    )
    .option('--dry-run', DRY_RUN);
  cutover.action(async () => {
    const options = cutoverOptions(cutover.optsWithGlobals());
    const { Cutover } = await import('../migrate/cutover.js');
    await moving(context, cutover, (move) => new Cutover(move, options).run());
  });

  const cancel = group
    .command('abort')
    .description('cancel, and leave etcd unchanged; possible until this cluster is open');
  cancel.action(async () => {
    if (group.opts<CutoverFlags>().dryRun === true) throw badArgs('migrate abort has no --dry-run');
    const { abort, explainAbortFailure } = await import('../migrate/abort.js');
    await moving(context, cancel, abort).catch((error: unknown) => Promise.reject(explainAbortFailure(error)));
  });
}

function cutoverOptions(flags: CutoverFlags): CutoverOptions {
  const { assumeStopped = '', downFor = DOWN_FOR, stopCommand, etcdStopped, dryRun } = flags;
  const downForMs = parseLongDuration(downFor) ?? 0;
  if (!(downForMs >= 1000)) throw badArgs('--down-for takes a duration of at least 1s, such as 30s or 2m');
  // An empty command would succeed, and so confirm the stop.
  if (stopCommand?.trim() === '') throw badArgs('--stop-command is empty');
  return { assumedStopped: listOf(assumeStopped), downForMs, stopCommand, etcdStopped, dryRun };
}

function moving(context: RunContext, command: Command, run: (move: Move) => Promise<void>): Promise<void> {
  const { io } = context;
  const body = async ({ client, flags }: { client: Client; flags: GlobalFlags }): Promise<void> => {
    const etcd = await sourceFlags(flags, command.optsWithGlobals(), io);
    const access = { ...proofFor(etcd), timeoutMs: flags.commandTimeoutMs };
    // Loads a reader of etcd's files, which few commands need.
    const { withMove } = await import('../migrate/move.js');
    try {
      await withMove({ io, client, endpoints: etcd.endpoints, access }, run);
    } catch (error) {
      const summary = command.name() === 'cutover' && isLoginRefused(error) ? await openedFor(flags, etcd) : null;
      if (summary === null) throw error;
      lineWriter(io.stdout)(`This cluster is open, with the users of etcd: it has ${summary}`);
    }
  };
  return withClient(context, command, body, { keepOpen: true });
}

/** The flags of this run, with etcd's endpoints, certificates and user instead of the cluster's. */
async function sourceFlags(global: GlobalFlags, flags: SourceFlags, io: Io): Promise<GlobalFlags> {
  const text = (name: string, given: string | undefined): string => given ?? fromEnvironment(io.env, name) ?? '';
  const tls = {
    cacert: text('from-cacert', flags.fromCacert),
    cert: text('from-cert', flags.fromCert),
    key: text('from-key', flags.fromKey),
    insecure: flags.fromInsecureSkipTlsVerify === true,
  };
  const wantsTls = tls.cacert !== '' || tls.cert !== '';
  const endpoints = listOf(text('from', flags.from)).map((endpoint) => originOf(endpointUrl(endpoint, wantsTls)));
  const [user = '', ...rest] = text('from-user', flags.fromUser).split(':');
  const given = rest.length > 0 ? rest.join(':') : text('from-password', flags.fromPassword);
  const password = user === '' || given !== '' ? given : await askPassword(io, 'Password for etcd: ');
  return { ...global, endpoints, tls, user, password, token: '' };
}

function originOf(endpoint: string): string {
  const url = URL.canParse(endpoint) ? new URL(endpoint) : null;
  if (url !== null && /^https?:$/.test(url.protocol) && url.href === `${url.origin}/`) return url.origin;
  throw badArgs('--from takes endpoints such as https://etcd:2379 or etcd:2379, without a user or a path');
}

function listOf(text: string): string[] {
  return text.split(',').flatMap((item) => item.trim() || []);
}

function isLoginRefused(error: unknown): boolean {
  const refusal = error instanceof ClientError ? error : (error as Error).cause;
  const name = refusal instanceof ClientError ? etcdErrorName(refusal.message) : undefined;
  return name === 'authFailed' || name === 'userEmpty' || name === 'permissionDenied';
}

/** The last step of a cutover replaces the users, so its answer may be lost for good. Null if it was not taken. */
async function openedFor(flags: GlobalFlags, { user, password }: GlobalFlags): Promise<string | null> {
  const { migrationStatusOf } = await import('../migrate/target.js');
  const client = clientFor({ ...flags, user, password, token: '' });
  const answer = await migrationStatusOf(client).catch(() => undefined);
  await client.close();
  return answer?.status?.phase === 'open' ? answer.status.summary : null;
}

function statusReport(answer: MigrationStatusResponse): Report<MigrationStatusResponse> {
  const report = { type: MigrationStatusResponse, answer };
  const { status } = answer;
  if (status === undefined) {
    const state = answer.closed ? 'refuses clients, and awaits "ctl migrate --from=URL"' : 'is not migrating from etcd';
    return { ...report, lines: [`this cluster ${state}`], tables: [] };
  }
  const { phase, revision, sourceRevision, driver, summary } = status;
  const fields = {
    phase,
    etcd: status.sourceEndpoints.join(','),
    revision: String(revision),
    behind: String(sourceRevision - revision),
    ctl: driver || 'none',
  };
  const lines = [summary, ...Object.entries(fields).map(([name, value]) => `${name}: ${value}`)];
  return { ...report, lines, tables: [{ titles: Object.keys(fields), rows: [Object.values(fields)] }] };
}

// make-mirror: copies a prefix of this cluster to another one and keeps it up to date until it is interrupted. Then it
// reports whether the destination has the source's keys.
import { type Client, ClientError, Mirror, type MirrorProgress } from '@understudy/client';
import { withJsonIds } from '@understudy/protocol/internal';
import type { Command } from 'commander';
import { endpointUrl } from '../client-endpoints.js';
import { badArgs, CtlError, describeError, ExitCode } from '../exit-code.js';
import { clientFor, type GlobalFlags } from '../global-flags.js';
import { lineWriter } from '../io.js';
import { checkDirectory, type MirrorState, readState, writeState } from '../mirror-state.js';
import { integerFlag } from '../number-argument.js';
import { quoted } from '../output/byte-text.js';
import { type RunContext, withClient } from '../run-context.js';
import { counted } from '../snapshots/summary.js';

interface MirrorFlags {
  prefix: string;
  destPrefix?: string;
  noDestPrefix?: boolean;
  destCacert: string;
  destCert: string;
  destKey: string;
  destUser: string;
  destPassword: string;
  destInsecureTransport: boolean;
  destInsecureSkipTlsVerify?: boolean;
  rev: number;
  maxTxnOps: number;
  stateFile?: string;
  deleteExtraKeys?: boolean;
  check: boolean;
}

const PROGRESS_MS = 30_000;

export function addMirrorCommand(program: Command, context: RunContext): void {
  const command = program.command('make-mirror').description('mirror a prefix to another cluster');
  command
    .argument('[words...]')
    .usage('[options] <destination>')
    .option('--prefix <prefix>', 'what is mirrored (default: every key)', '')
    .option('--dest-prefix <prefix>', 'replacement for the prefix in the destination')
    .option('--no-dest-prefix', 'strip the prefix in the destination')
    .option('--dest-cacert <file>', 'trust servers whose certificate this CA bundle signed', '')
    .option('--dest-cert <file>', 'client certificate', '')
    .option('--dest-key <file>', 'key of the client certificate', '')
    .option('--dest-user <name[:password]>', 'who to authenticate as', '')
    .option('--dest-password <password>', 'the password, when --dest-user has none', '')
    .option('--dest-insecure-transport', 'an endpoint without a scheme does not use TLS (default)', true)
    .option('--no-dest-insecure-transport', 'it uses TLS')
    .option('--dest-insecure-skip-tls-verify', 'do not verify the server certificate (for tests only)')
    .option('--rev <revision>', 'start at this revision, without the initial copy', integerFlag('rev'), 0)
    .option('--max-txn-ops <count>', 'maximum operations per transaction', integerFlag('max-txn-ops'), 128)
    .option('--state-file <file>', 'file that stores the progress, for resuming')
    .option(
      '--delete-extra-keys',
      'make an exact copy: delete all keys under the destination prefix that the source lacks',
    )
    .option('--no-check', 'do not compare both sides at the end');
  command.action(async (words: string[], flags: MirrorFlags) => {
    const [destination] = words;
    if (destination === undefined || words.length > 1) {
      throw badArgs('make-mirror takes one destination argument');
    }
    if (flags.stateFile !== undefined) await checkDirectory(flags.stateFile);
    await withClient(
      context,
      command,
      async ({ client, flags: global }) => {
        const target = clientFor(destinationFlags(global, flags), [endpointUrl(destination, wantsTls(flags))]);
        try {
          await mirror(context, client, target, flags);
        } finally {
          await target.close();
        }
      },
      { keepOpen: true, hasSecondClient: true },
    );
  });
}

function wantsTls({ destCacert, destCert, destInsecureTransport }: MirrorFlags): boolean {
  return destCacert !== '' || destCert !== '' || !destInsecureTransport;
}

function destinationFlags(global: GlobalFlags, flags: MirrorFlags): GlobalFlags {
  const [user = '', ...rest] = flags.destUser.split(':');
  const { destCacert: cacert, destCert: cert, destKey: key } = flags;
  return {
    ...global,
    tls: { cacert, cert, key, insecure: flags.destInsecureSkipTlsVerify ?? false },
    user,
    password: rest.length > 0 ? rest.join(':') : flags.destPassword,
    token: '',
  };
}

async function mirror(context: RunContext, source: Client, destination: Client, flags: MirrorFlags): Promise<void> {
  const { io } = context;
  const line = lineWriter(io.stdout);
  const errorLine = lineWriter(io.stderr);
  const { prefix, stateFile, deleteExtraKeys = false } = flags;
  // commander gives false for --no-dest-prefix under the same name.
  const given = flags.destPrefix as string | boolean | undefined;
  const destinationPrefix = given === false ? '' : typeof given === 'string' ? given : prefix;
  const cluster = (await source.cluster.memberList()).header?.clusterId ?? 0;
  const name = JSON.stringify(withJsonIds({ cluster, prefix, destinationPrefix }));
  const kept = stateFile === undefined ? undefined : await readState(stateFile, name);
  let state = await firstState(source, flags, kept);
  let written = 0;
  let saving = Promise.resolve();
  // One write at a time; a failed one does not prevent the next.
  const save = (): Promise<void> => {
    const write = async (): Promise<void> => {
      if (made.revision > 0) state = { phase: 'follow', revision: made.revision, isExact: state?.isExact ?? false };
      if (stateFile !== undefined && state !== undefined) await writeState(stateFile, name, state);
    };
    saving = saving.then(write, write);
    return saving;
  };
  const saveOrReport = (): Promise<void> => {
    return save().catch((error) => errorLine(`the state file was not written: ${describeError(error)}`));
  };
  const made = new Mirror(source, destination, {
    prefix,
    destinationPrefix,
    maxTxnOps: flags.maxTxnOps,
    afterRevision: state?.phase === 'follow' ? state.revision : undefined,
    copyRevision: state?.phase === 'copy' ? state.revision : undefined,
    deleteExtraKeys,
    signal: io.interrupted,
    onProgress: ({ phase, puts, deletes }: MirrorProgress) => {
      written = puts + deletes;
      if (phase === 'follow') return;
      errorLine(`copied: ${counted(puts, 'put')}, ${counted(deletes, 'delete')}`);
    },
  });
  // The next run must know of a copy that this one does not finish.
  if (state?.phase === 'copy') await save();
  // As in etcdctl: prints at intervals how many keys were written.
  const timer = setInterval(() => {
    line(String(written));
    void saveOrReport();
  }, PROGRESS_MS);
  try {
    await made.run();
  } catch (error) {
    await saveOrReport();
    if (!(error instanceof ClientError) || error.code !== 'OUT_OF_RANGE') throw error;
    const where = destinationPrefix === '' ? 'in the whole destination' : `under ${JSON.stringify(destinationPrefix)}`;
    throw new CtlError(
      ExitCode.error,
      `the mirror may have missed deletes: the source has compacted the changes that it needs, and the destination has keys that the source lacks. For an exact copy, add --delete-extra-keys, which deletes all such keys ${where}. To keep them, start again without --state-file and --rev`,
      { cause: error },
    );
  } finally {
    clearInterval(timer);
  }
  await save();
  if (made.revision === 0) throw new CtlError(ExitCode.interrupted, 'interrupted before every key was copied');
  if (flags.check) await compare(made, errorLine);
}

/** Undefined if the mirror starts with a copy whose revision nobody needs to know. */
async function firstState(
  source: Client,
  { prefix, rev, stateFile, deleteExtraKeys = false }: MirrorFlags,
  kept: MirrorState | undefined,
): Promise<MirrorState | undefined> {
  if (rev > 0) return { phase: 'follow', revision: rev - 1, isExact: false };
  if (stateFile === undefined) return undefined;
  // An exact copy cannot continue one that has kept other keys.
  if (kept !== undefined && (kept.isExact || !deleteExtraKeys)) return { ...kept, isExact: deleteExtraKeys };
  const { revision } = (await source.range({ prefix }, { countOnly: true })).header;
  return { phase: 'copy', revision, isExact: deleteExtraKeys };
}

async function compare(made: Mirror, errorLine: (text: string) => void): Promise<void> {
  const { keys, extraKeys, differences, examples, revision, destinationRevision } = await made.check();
  const where = `revision ${revision} here and ${destinationRevision} there`;
  if (differences === 0) {
    const others =
      extraKeys === 0 ? '' : `; the check has ignored ${counted(extraKeys, 'other key')} of the destination`;
    errorLine(`the mirror is verified: ${counted(keys, 'key')}, at ${where}${others}`);
    return;
  }
  const list = examples.map(({ key, kind }) => `${quoted(key)} (${kind})`).join(', ');
  throw new CtlError(ExitCode.error, `${differences} of ${keys} keys differ, at ${where}: ${list}`);
}

// lock and elect: held until the tool is interrupted, or as long as a program runs.
import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import type { Leadership, Lock } from '@understudy/client';
import { KVService, RangeRequest } from '@understudy/protocol';
import type { Command } from 'commander';
import { badArgs, CtlError, ExitCode } from '../exit-code.js';
import { inSeconds, integerFlag } from '../number-argument.js';
import { passOutput } from '../program-output.js';
import { type CommandScope, type RunContext, withClient } from '../run-context.js';

const DEFAULT_TTL = 10;

export function addLockCommands(program: Command, context: RunContext): void {
  const lock = program.command('lock').description('hold a lock until interrupted, or while a program runs');
  lock
    .argument('[words...]')
    .usage('[options] <name> [program arguments...]')
    .option(
      '--ttl <seconds>',
      'how long the lock outlives a crash of this tool',
      (text) => integerFlag('ttl')(inSeconds(text)),
      DEFAULT_TTL,
    )
    .addHelpText(
      'after',
      `
The program finds UNDERSTUDY_LOCK_KEY and UNDERSTUDY_LOCK_REV in its environment (and the same as ETCD_LOCK_*).
An interrupt asks it to stop (SIGTERM), and the lock is held until it has; after a second one, or ten minutes, it is
killed.`,
    );
  lock.action(async (words: string[], { ttl }: { ttl: number }) => {
    const [name, ...program_] = words;
    if (name === undefined) throw badArgs('lock takes a lock name argument and an optional command to execute');
    const { interrupted } = context.io;
    await withClient(
      context,
      lock,
      async (scope) => {
        const held = await untilInterrupted(context, () => scope.client.lock(name, { ttl, signal: interrupted }));
        if (held === undefined) {
          if (program_.length === 0) return;
          throw new CtlError(
            ExitCode.interrupted,
            `interrupted while waiting for the lock; ${program_[0]} was not run`,
          );
        }
        await whileHeld(
          held,
          () => held.release(),
          async () => {
            if (program_.length > 0) await runProgram(context, program_, held);
            else {
              await printKey(scope, held.key);
              await interruptOrLoss(context, held.lostSignal);
            }
          },
        );
      },
      { keepOpen: true },
    );
  });
  const elect = program.command('elect').description('campaign in an election, or observe it');
  elect.argument('[words...]').usage('[options] <election> [proposal]').option('-l, --listen', 'only print who leads');
  elect.action(async (words: string[], { listen = false }: { listen?: boolean }) => {
    const [name, proposal] = words;
    if (name === undefined || words.length > 2) {
      throw badArgs('elect takes one election name argument and an optional proposal argument');
    }
    if (listen && proposal !== undefined) throw badArgs('proposal given but -l is set');
    if (!listen && proposal === undefined) throw badArgs('no proposal argument but -l not set');
    await withClient(
      context,
      elect,
      async (scope) => {
        if (listen) await look(context, scope, name);
        else await campaign(context, scope, name, proposal ?? '');
      },
      { keepOpen: true },
    );
  });
}

async function campaign(context: RunContext, scope: CommandScope, name: string, proposal: string): Promise<void> {
  const { interrupted } = context.io;
  const leadership = await untilInterrupted(context, () =>
    scope.client.election.campaign(name, proposal, { signal: interrupted }),
  );
  if (leadership === undefined) return;
  await whileHeld(
    leadership,
    () => leadership.resign(),
    async () => {
      await printKey(scope, leadership.key);
      await interruptOrLoss(context, leadership.lostSignal);
    },
  );
}

async function look({ io }: RunContext, { client, printer }: CommandScope, name: string): Promise<void> {
  for await (const kv of client.election.observe(name, { signal: io.interrupted })) {
    printer.get({ header: undefined, kvs: [{ ...kv }], more: false, count: 1 });
    await io.drained?.();
  }
}

/** Undefined if an interrupt ended the wait. */
async function untilInterrupted<T>({ io }: RunContext, take: () => Promise<T>): Promise<T | undefined> {
  try {
    return await take();
  } catch (error) {
    if (io.interrupted.aborted) return undefined;
    throw error;
  }
}

async function whileHeld(
  { lostSignal }: Lock | Leadership,
  giveUp: () => Promise<void>,
  body: () => Promise<void>,
): Promise<void> {
  try {
    await body();
  } finally {
    await giveUp();
  }
  if (lostSignal.aborted) throw new CtlError(ExitCode.interrupted, 'session expired');
}

async function printKey({ client, printer }: CommandScope, key: string): Promise<void> {
  printer.get(await client.call(KVService.methods.range, RangeRequest.create({ key: Buffer.from(key) })));
}

function interruptOrLoss({ io: { interrupted } }: RunContext, lost: AbortSignal): Promise<void> {
  const either = AbortSignal.any([interrupted, lost]);
  return new Promise((resolve) => {
    if (either.aborted) resolve();
    else either.addEventListener('abort', () => resolve(), { once: true });
  });
}

async function runProgram({ io }: RunContext, words: readonly string[], lock: Lock): Promise<void> {
  const [program, ...args] = words as [string, ...string[]];
  const env: Record<string, string | undefined> = { ...io.env };
  for (const name of ['UNDERSTUDY', 'ETCD']) {
    env[`${name}_LOCK_KEY`] = lock.key;
    env[`${name}_LOCK_REV`] = String(lock.fencingToken);
  }
  const failure = await new Promise<CtlError | undefined>((resolve) => {
    const child = spawn(program, args, { env, stdio: ['inherit', 'pipe', 'pipe'] });
    const end = (): void => void child.kill('SIGTERM');
    // If this process cannot wait any longer, the program must not continue without the lock.
    const kill = (): void => void child.kill('SIGKILL');
    process.once('exit', kill);
    const either = AbortSignal.any([io.interrupted, lock.lostSignal]);
    either.addEventListener('abort', end, { once: true });
    passOutput(child, io);
    const ended = (outcome: CtlError | undefined): void => {
      either.removeEventListener('abort', end);
      process.removeListener('exit', kill);
      resolve(outcome);
    };
    child.once('error', (error) => ended(new CtlError(ExitCode.error, error.message)));
    child.once('close', (code, signal) => ended(failureOf(code, signal)));
  });
  if (failure !== undefined) throw failure;
}

/** The exit code is that of the program; if a signal ended it, 128 plus the signal's number, as in a shell. */
function failureOf(code: number | null, signal: NodeJS.Signals | null): CtlError | undefined {
  if (code === 0) return undefined;
  if (signal === null) return new CtlError(code ?? ExitCode.error, `exit status ${code}`);
  return new CtlError(128 + constants.signals[signal], `signal: ${signal}`);
}

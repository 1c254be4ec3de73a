// lock and elect: held until the tool is interrupted, or as long as a program runs.
import type { Leadership, Lock } from '@understudy/client';
import { KVService, RangeRequest } from '@understudy/protocol';
import type { Command } from 'commander';
import { badArgs, CtlError, ExitCode } from '../exit-code.js';
import { LOSS_GRACE_MS, runProgram } from '../lock/run-program.js';
import { inSeconds, integerFlag } from '../number-argument.js';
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
An interrupt sends SIGTERM to the program and its descendants, and the lock is held until they have ended; after a
second one, or ten minutes, they are killed. If the lock is lost, they get SIGTERM, and SIGKILL ${LOSS_GRACE_MS / 1000}s later.
If stdin is a terminal, Ctrl-C is left to the program.`,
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
            if (program_.length > 0) await runProgram(context.io, program_, held);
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
    await printer.get({ header: undefined, kvs: [{ ...kv }], more: false, count: 1 });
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
    // The loss matters more than a release that fails for the same reason.
    await giveUp().catch((error: unknown) => {
      if (!lostSignal.aborted) throw error;
    });
  }
  if (lostSignal.aborted) throw new CtlError(ExitCode.interrupted, 'session expired');
}

async function printKey({ client, printer }: CommandScope, key: string): Promise<void> {
  await printer.get(await client.call(KVService.methods.range, RangeRequest.create({ key: Buffer.from(key) })));
}

function interruptOrLoss({ io: { interrupted } }: RunContext, lost: AbortSignal): Promise<void> {
  const either = AbortSignal.any([interrupted, lost]);
  return new Promise((resolve) => {
    if (either.aborted) resolve();
    else either.addEventListener('abort', () => resolve(), { once: true });
  });
}

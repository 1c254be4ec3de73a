// status: the cluster on one screen, as its leader sees it, or else as the members see it that still answer.
import { setTimeout as delay } from 'node:timers/promises';
import { type Client, ClientError } from '@understudy/client';
import { BackupService, etcdErrorName, LadderService, MaintenanceService } from '@understudy/protocol';
import type { Command } from 'commander';
import { type Survey, surveyCluster } from '../cluster-survey.js';
import { badArgs } from '../exit-code.js';
import { PAGE_COLUMNS } from '../output/columns.js';
import { leaderlessReport } from '../output/status/leaderless.js';
import { type LeaderView, ledReport } from '../output/status/led.js';
import { type CommandScope, type RunContext, withClient } from '../run-context.js';

const { methods } = LadderService;

/** How long the leader has before the members are asked too. */
const HEAD_START_MS = 500;
/** For what the screen can do without. */
const EXTRA_MS = 1000;
/** A member without a leader first waits for the others. */
const LOCAL_PICTURE_MS = 2000;

export function addStatusCommand(program: Command, context: RunContext): void {
  const command = program
    .command('status')
    .description('who leads, how many may fail, each machine, and what happens next; works without a quorum');
  command.argument('[words...]').usage('[options]');
  command.action(async (words: string[]) => {
    if (words.length > 0) throw badArgs('status command accepts no arguments');
    const columns = Math.min(context.io.columns ?? PAGE_COLUMNS, PAGE_COLUMNS);
    await withClient(context, command, async (scope) => {
      const observing = scope.client.ladder.picture().catch(() => undefined);
      const seen = await look(scope);
      const isLed = 'status' in seen;
      const picture = await within(isLed ? EXTRA_MS : LOCAL_PICTURE_MS, observing);
      scope.printer.report(
        isLed ? ledReport({ ...seen, picture }, columns, Date.now()) : leaderlessReport(seen, columns, picture),
      );
    });
  });
}

async function within<T>(ms: number, work: Promise<T>): Promise<T | undefined> {
  const done = new AbortController();
  try {
    return await Promise.race([work, delay(ms, undefined, { signal: done.signal })]);
  } finally {
    done.abort();
  }
}

async function look({ client, flags }: CommandScope): Promise<LeaderView | Survey> {
  const done = new AbortController();
  const { signal } = done;
  const survey = delay(Math.min(HEAD_START_MS, flags.commandTimeoutMs / 2), undefined, { signal })
    .then(() => surveyCluster(flags, signal))
    .catch(() => undefined);
  const led = askLeader(client, signal).catch(async (error: unknown) => {
    const isAbsent = error instanceof ClientError && ['UNAVAILABLE', 'DEADLINE_EXCEEDED'].includes(error.code);
    return (isAbsent || isOfLearner(error) ? await survey : undefined) ?? Promise.reject(error);
  });
  try {
    // If too few voters answer, there is no leader to wait for.
    return await Promise.race([led, survey.then((found) => (found !== undefined && lacksLeader(found) ? found : led))]);
  } finally {
    done.abort();
  }
}

function isOfLearner(error: unknown): boolean {
  return error instanceof ClientError && etcdErrorName(error.message) === 'notSupportedForLearner';
}

function lacksLeader({ members, leader }: Survey): boolean {
  const voters = members.filter(({ member }) => member.role === 'voter');
  const answering = voters.filter(({ view }) => view !== undefined);
  return 2 * answering.length <= voters.length && leader === undefined;
}

async function askLeader(client: Client, signal: AbortSignal): Promise<LeaderView> {
  const status = await client.call(methods.clusterStatus, {}, { signal });
  const briefly = { signal, timeoutMs: EXTRA_MS };
  const [list, own, backups] = await Promise.all([
    client.call(methods.standbyList, {}, briefly).catch(() => undefined),
    client.call(MaintenanceService.methods.status, {}, briefly).catch(() => undefined),
    client.call(BackupService.methods.status, {}, briefly).catch(() => undefined),
  ]);
  return { status, standbys: list?.standbys ?? [], errors: own?.errors ?? [], backups: backups?.status };
}

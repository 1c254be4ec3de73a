// status: the cluster on one screen, as its leader sees it, or else as the members see it that still answer.

import { setTimeout as delay } from 'node:timers/promises';
import { ClientError } from '@understudy/client';
import { type Problem, rankProblems } from '@understudy/membership';
import { type ClusterState, type ClusterStatusResponse, etcdErrorName, LadderService } from '@understudy/protocol';
import { withTimeout } from '@understudy/waiting';
import type { Command } from 'commander';
import { outdatedListProblems } from '../cluster-dir/outdated-list.js';
import { surveyCluster } from '../cluster-survey.js';
import { badArgs, CtlError, ExitCode } from '../exit-code.js';
import type { GlobalFlags } from '../global-flags.js';
import { identifyClusters } from '../identify-clusters.js';
import { lineWriter } from '../io.js';
import { leaderState } from '../leader-state.js';
import { PAGE_COLUMNS } from '../output/columns.js';
import { leaderlessReport } from '../output/status/leaderless.js';
import { ledReport } from '../output/status/led.js';
import { type Layout, screen } from '../output/status/screen.js';
import { terminalScreen } from '../output/status/terminal.js';
import { type CommandScope, type RunContext, withClient } from '../run-context.js';

const { methods } = LadderService;

/** How long the leader has before the members are asked too. */
const HEAD_START_MS = 500;
/** The screen can do without a picture. Its member first waits for the leader, and for distant members. */
const PICTURE_MS = 3500;

export function addStatusCommand(program: Command, context: RunContext): void {
  const command = program
    .command('status')
    .description('the leader, failure tolerance, machines and next steps; works without a quorum')
    .option('--all', 'on a terminal, print all that a pipe gets: also resources, timings and clients');
  command.argument('[words...]').usage('[options]');
  command.action(async (words: string[], { all = false }: { all?: boolean }) => {
    if (words.length > 0) throw badArgs('status command accepts no arguments');
    await showStatus(context, command, all);
  });
}

export async function showStatus(context: RunContext, command: Command, all = false): Promise<void> {
  const columns = Math.min(context.io.columns ?? PAGE_COLUMNS, PAGE_COLUMNS);
  const isBrief = context.io.columns !== undefined && !all;
  const layout: Layout = (sections, state) =>
    isBrief ? terminalScreen(sections, columns, state) : screen(sections, columns);
  let separate: readonly Problem[] = [];
  const chooseEndpoints = async (flags: GlobalFlags): Promise<readonly string[]> => {
    const { endpoints, problems } = await identifyClusters(flags);
    separate = problems;
    return endpoints;
  };
  try {
    await withClient(context, command, (scope) => printStatus(scope, layout, separate), { chooseEndpoints });
  } catch (error) {
    // A second cluster may be the cause: it has other users, or no quorum.
    for (const { text, remedy } of separate) lineWriter(context.io.stderr)(`Warning: ${text}. ${remedy}`);
    throw error;
  }
}

/** `found` are problems that no cluster can see by itself. */
async function printStatus(scope: CommandScope, layout: Layout, found: readonly Problem[]): Promise<void> {
  const { client, printer, flags } = scope;
  const observing = client.ladder.picture().catch(() => undefined);
  const beganMs = performance.now();
  const seen = await look(scope);
  if ('surveyed' in seen) {
    const state = withProblems(seen.surveyed, found);
    return printer.report(leaderlessReport(state, layout, await withTimeout(observing, PICTURE_MS)));
  }
  // What has delayed the leader's answer delays the picture too.
  const picture = await withTimeout(observing, Math.max(PICTURE_MS, performance.now() - beganMs));
  const led = await leaderState(client, seen, picture?.state);
  const state = withProblems(led, [...found, ...(await outdatedListProblems(flags, led))]);
  printer.report(ledReport({ answer: seen, state, picture }, layout, Date.now()));
}

function withProblems(state: ClusterState, more: readonly Problem[]): ClusterState {
  if (more.length === 0) return state;
  return { ...state, problems: { items: rankProblems([...more, ...(state.problems?.items ?? [])]) } };
}

async function look({ client, flags }: CommandScope): Promise<ClusterStatusResponse | { surveyed: ClusterState }> {
  const done = new AbortController();
  const { signal } = done;
  const survey = delay(Math.min(HEAD_START_MS, flags.commandTimeoutMs / 2), undefined, { signal })
    .then(() => surveyCluster(flags, signal))
    .then((surveyed) => surveyed && { surveyed })
    .catch(() => undefined);
  const led = client.call(methods.clusterStatus, {}, { signal }).catch(async (error: unknown) => {
    if (client.serverKind === 'etcd') {
      const text = 'this server is an etcd, which has no such status; use "ctl endpoint status --cluster"';
      throw new CtlError(ExitCode.error, text, { cause: error });
    }
    const isAbsent = error instanceof ClientError && ['UNAVAILABLE', 'DEADLINE_EXCEEDED'].includes(error.code);
    return (isAbsent || isOfLearner(error) ? await survey : undefined) ?? Promise.reject(withoutTimeout(error));
  });
  try {
    // If too few voters answer, there is no leader to wait for.
    return await Promise.race([led, survey.then((found) => (found?.surveyed.condition === 'no-quorum' ? found : led))]);
  } finally {
    done.abort();
  }
}

/** If no connection was accepted, the reason is the status: a standby names the voters that it waits for. */
function withoutTimeout(error: unknown): unknown {
  if (!(error instanceof ClientError && error.waitedFor === 'connection' && error.cause instanceof Error)) return error;
  return new CtlError(ExitCode.error, `no member answers: ${error.cause.message}`, { cause: error });
}

function isOfLearner(error: unknown): boolean {
  return error instanceof ClientError && etcdErrorName(error.message) === 'notSupportedForLearner';
}

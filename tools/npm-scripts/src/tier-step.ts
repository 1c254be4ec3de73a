// One step of a test tier: a tool of node_modules whose output goes to the terminal. Steps that run vitest also
// write a JSON report with the counts, and may be retried after a timeout.
import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { constants, setPriority } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isAllowedSkip } from './allowed-skips.js';
import { filesToRetry } from './retry-policy.js';
import type { FileReport, RunReport } from './run-reporter.js';
import { type Counts, total } from './tier-summary.js';
import { toolCommand } from './tool-command.mjs';

const REPORTER = fileURLToPath(new URL('run-reporter.ts', import.meta.url));
const PROGRESS_REPORTER = fileURLToPath(new URL('progress-reporter.ts', import.meta.url));
const MAX_MESSAGE_LENGTH = 300;

export interface Step {
  readonly name: string;
  readonly bin: string;
  readonly args: readonly string[];
  /** The files that vitest runs, as paths or parts of paths. Default: all that its configuration includes. */
  readonly files?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** The step runs vitest: its tests are counted, and `retry-policy.ts` applies. */
  readonly counted?: boolean;
  /** Vitest prints progress and failures, and nothing about the tests that pass. */
  readonly quiet?: boolean;
  /** It runs beside another step: at the lowest CPU priority, and without control of the terminal. */
  readonly background?: boolean;
}

/** `failed` is at least 1 unless `ok`, also if the step could not start. */
export interface StepResult extends Counts {
  readonly name: string;
  readonly ok: boolean;
  readonly durationMs: number;
  /** For each failed test: its name, and the beginning of its first error. */
  readonly failures: readonly string[];
  /** Tests that timed out and were run once more. */
  readonly retried: readonly string[];
  /** Skipped tests that `allowed-skips.ts` does not list. */
  readonly unexpectedSkips: readonly string[];
}

export interface StepPlace {
  readonly root: string;
  /** The folder whose node_modules has the step's tool. Default: `root`. */
  readonly tools?: string;
  /** Where JSON reports are written. */
  readonly folder: string;
  /** Where the step's output goes: to the terminal, or nowhere. Default: inherit. */
  readonly output?: 'inherit' | 'ignore';
}

export async function runStep(step: Step, place: StepPlace): Promise<StepResult> {
  const startedAt = Date.now();
  const { ok, files, retried } = step.counted
    ? await runTests(step, place)
    : { ...NO_TESTS, ok: await run(step, place) };
  const counts = total(files);
  const durationMs = Date.now() - startedAt;
  const failed = Math.max(ok ? 0 : 1, counts.failed);
  const unexpectedSkips = files.flatMap(({ skips }) => skips).filter((skip) => !isAllowedSkip(skip));
  const failures = files.flatMap((file) => file.failures).map(describeFailure);
  return { name: step.name, ok, durationMs, ...counts, failed, failures, retried, unexpectedSkips };
}

function describeFailure({ name, errors }: FileReport['failures'][number]): string {
  const message = errors[0]?.message ?? 'no error is reported';
  return `${name}: ${message.replaceAll(/\s+/g, ' ').slice(0, MAX_MESSAGE_LENGTH)}`;
}

interface TestsRun {
  readonly ok: boolean;
  readonly files: readonly FileReport[];
  readonly retried: readonly string[];
}

const NO_TESTS = { files: [], retried: [] };

async function runTests(step: Step, place: StepPlace): Promise<TestsRun> {
  const first = await runVitest(step, place);
  const timedOut = filesToRetry(first);
  if (timedOut.length === 0) return { ...first, retried: [] };
  const retried = timedOut.flatMap(({ failures }) => failures.map(({ name }) => name));
  console.log(`\n── ${step.name}, retry after a timeout: ${retried.join('; ')}`);
  const args = [...new Set([...step.args, '--no-file-parallelism'])];
  const paths = timedOut.map(({ path }) => path);
  const second = await runVitest({ ...step, name: `${step.name} retry`, args, files: paths }, place);
  // A file that the retry does not report keeps its failures.
  const files = first.files.map((file) => second.files.find(({ path }) => path === file.path) ?? file);
  return { ok: second.ok && total(files).failed === 0, files, retried };
}

async function runVitest(step: Step, place: StepPlace): Promise<RunReport & { readonly ok: boolean }> {
  const reportPath = join(place.folder, `${step.name.replaceAll(' ', '-')}.vitest.json`);
  rmSync(reportPath, { force: true });
  // Our reporter comes first, since those of vitest rename the causes of errors as they print them.
  const reporters = step.quiet ? [REPORTER, PROGRESS_REPORTER, 'minimal'] : [REPORTER, 'default'];
  const args = [...step.args, ...(step.files ?? []), ...reporters.map((name) => `--reporter=${name}`)];
  const ok = await run({ ...step, args, env: { ...step.env, TEST_REPORT_FILE: reportPath } }, place);
  const report = readReport(reportPath);
  return { ...report, ok: ok && report.complete };
}

/** Returns whether the step ended with exit code 0. */
async function run(step: Step, place: StepPlace): Promise<boolean> {
  try {
    const output = place.output ?? 'inherit';
    const child = spawn(...toolCommand(place.tools ?? place.root, step.bin, step.args), {
      cwd: place.root,
      stdio: step.background && output === 'inherit' ? ['ignore', 'pipe', 'inherit'] : output,
      env: { ...process.env, ...step.env },
    });
    child.stdout?.pipe(process.stdout);
    if (step.background && child.pid !== undefined) setPriority(child.pid, constants.priority.PRIORITY_LOW);
    return (await exitCode(child)) === 0;
  } catch (error) {
    console.error(`could not be started: ${(error as Error).message}`);
    return false;
  }
}

/**
 * Passes a signal that asks this process to end on to the running step, so that no test run is left behind. No further
 * step begins then, whatever the result of this one is.
 */
function exitCode(child: ChildProcess): Promise<number> {
  return new Promise((resolve, reject) => {
    let interrupted = false;
    const forward = (signal: NodeJS.Signals): void => {
      interrupted = true;
      child.kill(signal);
    };
    process.on('SIGTERM', forward);
    process.on('SIGINT', forward);
    child.on('error', reject);
    child.on('close', (code, signal) => {
      process.off('SIGTERM', forward);
      process.off('SIGINT', forward);
      resolve(code ?? 1);
      if (interrupted || signal === 'SIGINT' || signal === 'SIGTERM') process.exit(130);
    });
  });
}

function readReport(path: string): RunReport {
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as RunReport;
  } catch {
    return { files: [], complete: false };
  }
}

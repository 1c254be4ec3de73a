// One step of a test tier: a tool of node_modules/.bin whose output goes to the terminal. Steps that run vitest also
// write a JSON report with the counts, and may get a second attempt.
import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterSecondAttempt, worthASecondAttempt } from './second-attempt.js';
import { total } from './tier-summary.js';
import { type FileCounts, readReport } from './vitest-report.js';

export interface Step {
  readonly name: string;
  readonly bin: string;
  readonly args: readonly string[];
  /** The files that vitest runs, as paths or parts of paths. Default: all that its configuration includes. */
  readonly files?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /**
   * The step runs vitest: its tests are counted, and failed files are run once more, one at a time, unless
   * `second-attempt.ts` forbids it.
   */
  readonly counted?: boolean;
}

export interface StepResult {
  readonly name: string;
  readonly ok: boolean;
  readonly durationMs: number;
  readonly passed: number;
  /** At least 1 unless `ok`, also if the step could not start. */
  readonly failed: number;
  readonly skipped: number;
  /** Tests that failed at first and passed when they were run again. */
  readonly passedAgain: readonly string[];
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
  const { ok, files, passedAgain } = step.counted
    ? await runTests(step, place)
    : { ...NO_TESTS, ok: await run(step, place) };
  const { passed, failed, skipped } = total(files);
  const durationMs = Date.now() - startedAt;
  return { name: step.name, ok, durationMs, passed, failed: ok ? failed : Math.max(1, failed), skipped, passedAgain };
}

interface TestsRun {
  readonly ok: boolean;
  readonly files: readonly FileCounts[];
  readonly passedAgain: readonly string[];
}

const NO_TESTS = { files: [], passedAgain: [] };

async function runTests(step: Step, place: StepPlace): Promise<TestsRun> {
  const first = await runVitest(step, place);
  const repeated = !first.ok ? worthASecondAttempt(first.files) : [];
  if (repeated.length === 0) return { ...first, passedAgain: [] };
  const names = repeated.flatMap(({ failures }) => failures);
  console.log(`\n── ${step.name}, second attempt: ${names.join('; ')}`);
  const args = [...new Set([...step.args, '--no-file-parallelism'])];
  const again = await runVitest({ ...step, args, files: repeated.map(({ path }) => path) }, place);
  const stillFailing = new Set(again.files.flatMap(({ failures }) => failures));
  return {
    ok: again.ok,
    files: afterSecondAttempt(first.files, again.files),
    passedAgain: again.ok ? names : names.filter((name) => !stillFailing.has(name)),
  };
}

async function runVitest(step: Step, place: StepPlace): Promise<Pick<TestsRun, 'ok' | 'files'>> {
  const reportPath = join(place.folder, `${step.name.replaceAll(' ', '-')}.vitest.json`);
  rmSync(reportPath, { force: true });
  const reporting = ['--reporter=default', '--reporter=json', `--outputFile.json=${reportPath}`];
  const ok = await run({ ...step, args: [...step.args, ...(step.files ?? []), ...reporting] }, place);
  const files = readReport(readText(reportPath));
  return { ok: ok && files !== null, files: files ?? [] };
}

/** Returns whether the step ended with exit code 0. */
async function run(step: Step, place: StepPlace): Promise<boolean> {
  const child = spawn(join(place.tools ?? place.root, 'node_modules', '.bin', step.bin), [...step.args], {
    cwd: place.root,
    stdio: place.output ?? 'inherit',
    env: { ...process.env, ...step.env },
    shell: process.platform === 'win32',
  });
  return (await exitCode(child)) === 0;
}

/**
 * Passes a signal that asks this process to end on to the running step, so that no test run is left behind. No further
 * step begins then, whatever the result of this one is.
 */
function exitCode(child: ChildProcess): Promise<number> {
  return new Promise((resolve) => {
    let interrupted = false;
    const forward = (signal: NodeJS.Signals): void => {
      interrupted = true;
      child.kill(signal);
    };
    process.on('SIGTERM', forward);
    process.on('SIGINT', forward);
    const finish = (code: number): void => {
      process.off('SIGTERM', forward);
      process.off('SIGINT', forward);
      resolve(code);
    };
    child.on('error', (error) => {
      console.error(`could not be started: ${error.message}`);
      finish(1);
    });
    child.on('close', (code, signal) => {
      finish(code ?? 1);
      if (interrupted || signal === 'SIGINT' || signal === 'SIGTERM') process.exit(130);
    });
  });
}

function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

/**
 * Runs the requests of the command line: one seed, one stored case or many, and prints the results. main.ts documents
 * the exit codes.
 */
import { bundleWorker, SOUND } from '../mutants/build.js';
import type { Failure } from './campaign.js';
import { campaignInThreads } from './campaign-in-threads.js';
import { caseFolder, loadCases, storeCase } from './cases.js';
import type { RunKind } from './kinds.js';
import { Progress } from './progress.js';
import { shrink } from './shrink.js';
import type { AnyPlan, Simulator } from './simulator.js';

export interface SessionOptions {
  readonly seeds: number;
  readonly from: number;
  readonly minutes?: number;
  readonly threads: number;
  readonly trace: boolean;
  readonly cases: boolean;
}

const MAX_SHRINK_RUNS = 300;
/** A campaign ends after this many failures, which probably have the same cause. */
const MAX_FAILURES = 3;
/** A failed replay, or a seed that never ends, cannot be shrunk. */
const NOT_SHRUNK = ['replay', 'hangs'];
const INTERRUPTED = 130;

export class Session<P extends AnyPlan> {
  constructor(
    private readonly kind: RunKind,
    private readonly simulator: Simulator<P>,
    private readonly options: SessionOptions,
  ) {}

  get caseNames(): string[] {
    return loadCases<P>(caseFolder(this.kind)).map(({ name }) => name);
  }

  /** Null if there is no such case. */
  runCase(name: string): Promise<number> | null {
    const found = loadCases<P>(caseFolder(this.kind)).find((candidate) => candidate.name === name);
    return found === undefined ? null : this.replay(found.plan).then((failure) => (failure === null ? 0 : 1));
  }

  async runOne(seed: number): Promise<number> {
    const failure = await this.replay(this.simulator.planOf(seed));
    if (failure === null) return 0;
    await this.report(failure);
    return 1;
  }

  async runMany(): Promise<number> {
    const { cases, from, minutes, seeds, threads } = this.options;
    const end = new AbortController();
    const interrupted = (): void => end.abort('interrupted');
    process.once('SIGINT', interrupted);
    process.once('SIGTERM', interrupted);
    const timer = minutes === undefined ? undefined : setTimeout(() => end.abort('time'), minutes * 60_000);
    const { dispose, path } = await bundleWorker(SOUND, this.kind);
    const progress = new Progress((line) => process.stderr.write(`${line}\n`));
    try {
      const { failures, tally } = await campaignInThreads<P>(path, {
        from,
        maxSeeds: minutes === undefined ? seeds : Number.POSITIVE_INFINITY,
        maxSimulatedMs: Number.POSITIVE_INFINITY,
        threads,
        maxFailures: MAX_FAILURES,
        cases: cases ? loadCases<P>(caseFolder(this.kind)) : [],
        onRun: (sofar) => progress.report(sofar),
        signal: end.signal,
      });
      console.log(tally.describe(progress.elapsedMs, progress.cpuMs));
      for (const failure of failures) await this.report(failure);
      if (failures.length > 0) return 1;
      return end.signal.reason === 'interrupted' ? INTERRUPTED : 0;
    } finally {
      clearTimeout(timer);
      process.off('SIGINT', interrupted);
      process.off('SIGTERM', interrupted);
      dispose();
    }
  }

  private async replay(plan: P): Promise<Failure<P> | null> {
    const trace = this.options.trace ? (line: string) => void process.stdout.write(`${line}\n`) : null;
    const result = await this.simulator.run(plan, trace);
    const { events, hash, operations, simulatedMs, violation } = result;
    const simulated = `${(simulatedMs / 1_000).toFixed(1)} simulated s`;
    console.log(`seed ${plan.setup.seed}: ${simulated}, ${events} events, hash ${hash.toString(16)}`);
    console.log(`${operations} operations checked, ${plan.faults.length} faults planned`);
    if (violation === null) return null;
    console.log(`${violation.invariant}: ${violation.message}`);
    return { plan, result };
  }

  private async report({ plan, result }: Failure<P>): Promise<void> {
    const { violation } = result;
    if (violation === null) return;
    console.log(`\nseed ${plan.setup.seed} breaks ${violation.invariant}: ${violation.message}`);
    if (NOT_SHRUNK.includes(violation.invariant)) return;
    process.stderr.write(`shrinking it, with ${MAX_SHRINK_RUNS} runs at most\n`);
    const run = (candidate: P) => this.simulator.run(candidate);
    const shrunk = await shrink(plan, result, run, { maxRuns: MAX_SHRINK_RUNS });
    console.log(`${shrunk.plan.faults.length} of ${plan.faults.length} faults are enough:`);
    for (const fault of shrunk.plan.faults) console.log(`  ${JSON.stringify(fault)}`);
    console.log(`kept in ${storeCase(shrunk, caseFolder(this.kind))}`);
  }
}

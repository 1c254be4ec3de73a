/**
 * `pnpm sim` runs seeds one after the other, one seed with its trace, or a soak; `pnpm sim:mutants` plants known bugs
 * and looks for them in the same way. Exit codes: 0 if everything held, 1 if an invariant broke or a mutant was not
 * found, 2 for a wrong command line, 130 after an interruption.
 */

import { Command, type CommanderError, InvalidArgumentError, Option } from 'commander';
import { backupPlanOf } from './backups/plan.js';
import { runBackups } from './backups/run.js';
import { claimsPlanOf } from './claims/plan.js';
import { runClaims } from './claims/run.js';
import { corruptionPlanOf } from './corruption/plan.js';
import { runCorruption } from './corruption/run.js';
import { generationsPlanOf } from './generations/plan.js';
import { runGenerations } from './generations/run.js';
import { lifeOf, live } from './lives/life.js';
import { huntAll } from './mutants/hunt.js';
import { inLives } from './mutants/mutant.js';
import { MUTANTS } from './mutants/mutants.js';
import { operationsPlanOf } from './operations/plan.js';
import { runOperations } from './operations/run.js';
import { type Plan, plainPlanOf, planOf, run } from './run.js';
import {
  BACKUP_CASES,
  CLAIMS_CASES,
  CLUSTER_CASES,
  CORRUPTION_CASES,
  GENERATION_CASES,
  LIFE_CASES,
  OPERATION_CASES,
  SLOWNESS_CASES,
} from './runs/cases.js';
import { Session, type SessionOptions } from './runs/session.js';
import type { AnyPlan, Simulator } from './runs/simulator.js';
import { slownessPlanOf } from './slowness/plan.js';
import { runSlowness } from './slowness/run.js';

interface SimOptions extends SessionOptions {
  readonly seed?: number;
  readonly case?: string;
  readonly lives: boolean;
  readonly corruption: boolean;
  readonly claims: boolean;
  readonly backups: boolean;
  readonly generations: boolean;
  readonly operations: boolean;
  readonly slowness: boolean;
}

const USAGE_ERROR = 2;

const threadsOption = (): Option =>
  new Option('--threads <count>', 'threads to run on').argParser(positiveWholeNumber).default(1);

const program = new Command('sim')
  .description('Runs whole clusters in one process on virtual time, with seeded faults, and checks every step.')
  .addOption(
    new Option('--seed <number>', 'run this one seed; SIM_SEED does the same')
      .argParser(wholeNumber)
      .conflicts(['seeds', 'minutes', 'case']),
  )
  .addOption(new Option('--case <name>', 'run this one stored case').conflicts(['seeds', 'minutes', 'plain']))
  .addOption(
    new Option('--seeds <count>', 'run so many seeds, after the stored cases')
      .argParser(positiveWholeNumber)
      .default(100)
      .conflicts('minutes'),
  )
  .option('--from <number>', 'the first of them', wholeNumber, 1)
  .option('--minutes <count>', 'a soak: run seeds for so many minutes', positiveNumber)
  .addOption(threadsOption())
  .option('--trace', 'print what happens in the one seed or case', false)
  .option('--no-cases', 'leave the stored cases out')
  .addOption(
    new Option('--lives', 'fleets of whole members and standbys, with an operator, in place of clusters')
      .default(false)
      .conflicts('plain'),
  )
  .addOption(
    new Option('--corruption', 'whole servers whose states are corrupted while they run')
      .default(false)
      .conflicts(['plain', 'lives']),
  )
  .addOption(
    new Option('--claims', 'whole servers, and an operator who does whatever their status calls safe')
      .default(false)
      .conflicts(['plain', 'lives', 'corruption']),
  )
  .addOption(
    new Option('--backups', 'whole servers that back up to a faulty store, and restores that are compared with them')
      .default(false)
      .conflicts(['plain', 'lives', 'corruption', 'claims']),
  )
  .addOption(
    new Option('--generations', 'the copies of an app, which lose their majority or split, and must come back as one')
      .default(false)
      .conflicts(['plain', 'lives', 'corruption', 'claims', 'backups']),
  )
  .addOption(
    new Option('--operations', 'whole servers under ordinary operations, in which no guard may do harm')
      .default(false)
      .conflicts(['plain', 'lives', 'corruption', 'claims', 'backups', 'generations']),
  )
  .addOption(
    new Option('--slowness', 'whole servers with slow disks and links, which must cost no lease and no read')
      .default(false)
      .conflicts(['plain', 'lives', 'corruption', 'claims', 'backups', 'generations', 'operations']),
  )
  .option('--plain', 'always three voters, 20 operations a second and ordinary limits: for measuring speed', false)
  .addHelpText('after', '\nA seed that breaks an invariant is shrunk, kept under cases/ and runs first from then on.')
  .addHelpText('after', 'Exit codes: 0 all held, 1 an invariant broke, 2 wrong command line, 130 interrupted.')
  .enablePositionalOptions()
  .exitOverride(leave)
  .action(async (options: SimOptions) => {
    const seed = options.seed ?? seedOfEnvironment(options);
    if (seed === undefined && options.case === undefined && options.trace)
      program.error('error: --trace needs --seed or --case: it is for one run');
    process.exitCode = await startKind(seed, options);
  });

program
  .command('mutants')
  .description('Plants known bugs, one at a time, and prints the seed that finds each.')
  .argument('[names...]', 'only these')
  .option('--seeds <count>', 'seeds to look through at most', positiveWholeNumber, 2_000)
  .addOption(threadsOption())
  .option('--lives', 'look for all of them in lives of whole servers', false)
  .option('--record', 'store the seed that finds each; the next hunt tries it first', false)
  .addHelpText('after', '\nExit codes: 0 all were found, 1 one lives, 2 wrong command line.')
  .exitOverride(leave)
  .action(async (names: string[], options: { seeds: number; threads: number; lives: boolean; record: boolean }) => {
    const { lives, record, seeds, threads } = options;
    const unknown = names.filter((name) => !MUTANTS.some((mutant) => mutant.name === name));
    if (unknown.length > 0) program.error(`error: unknown mutants: ${unknown.join(', ')}`);
    const named = MUTANTS.filter(({ name }) => names.length === 0 || names.includes(name));
    const chosen = lives ? named.map(inLives) : named;
    process.exitCode = (await huntAll(chosen, { maxSeeds: seeds, threads }, record)) ? 0 : 1;
  });

await program.parseAsync();

function leave({ exitCode }: CommanderError): never {
  process.exit(exitCode === 0 ? 0 : USAGE_ERROR);
}

function wholeNumber(text: string): number {
  const value = Number(text);
  if (text.trim() !== '' && Number.isSafeInteger(value) && value >= 0) return value;
  throw new InvalidArgumentError('it must be a whole number');
}

function positiveWholeNumber(text: string): number {
  const value = wholeNumber(text);
  if (value > 0) return value;
  throw new InvalidArgumentError('it must be 1 or more');
}

function positiveNumber(text: string): number {
  const value = Number(text);
  if (text.trim() !== '' && Number.isFinite(value) && value > 0) return value;
  throw new InvalidArgumentError('it must be a number above 0');
}

/** The seed in the environment variable of the tests. Arguments take precedence. */
function seedOfEnvironment({ case: name, minutes }: SimOptions): number | undefined {
  const text = process.env['SIM_SEED'];
  if (text === undefined || text === '' || name !== undefined || minutes !== undefined) return undefined;
  try {
    return wholeNumber(text);
  } catch (error) {
    return program.error(`error: SIM_SEED is '${text}': ${(error as Error).message}`);
  }
}

function clusters({ plain }: SimOptions): Simulator<Plan> {
  return { planOf: plain ? plainPlanOf : planOf, run };
}

function startKind(seed: number | undefined, options: SimOptions): Promise<number> {
  if (options.lives)
    return start(new Session('lives', { planOf: lifeOf, run: live }, LIFE_CASES, options), seed, options);
  if (options.claims)
    return start(new Session('claims', { planOf: claimsPlanOf, run: runClaims }, CLAIMS_CASES, options), seed, options);
  if (options.backups)
    return start(
      new Session('backups', { planOf: backupPlanOf, run: runBackups }, BACKUP_CASES, options),
      seed,
      options,
    );
  if (options.generations) {
    const simulator = { planOf: generationsPlanOf, run: runGenerations };
    return start(new Session('generations', simulator, GENERATION_CASES, options), seed, options);
  }
  if (options.operations) {
    const simulator = { planOf: operationsPlanOf, run: runOperations };
    return start(new Session('operations', simulator, OPERATION_CASES, options), seed, options);
  }
  if (options.slowness) {
    const simulator = { planOf: slownessPlanOf, run: runSlowness };
    return start(new Session('slowness', simulator, SLOWNESS_CASES, options), seed, options);
  }
  if (!options.corruption)
    return start(new Session('clusters', clusters(options), CLUSTER_CASES, options), seed, options);
  const simulator = { planOf: corruptionPlanOf, run: runCorruption };
  return start(new Session('corruption', simulator, CORRUPTION_CASES, options), seed, options);
}

function start<P extends AnyPlan>(
  session: Session<P>,
  seed: number | undefined,
  { case: name }: SimOptions,
): Promise<number> {
  if (name === undefined) return seed === undefined ? session.runMany() : session.runOne(seed);
  return session.runCase(name) ?? program.error(`error: no case '${name}'; there are: ${session.caseNames.join(', ')}`);
}

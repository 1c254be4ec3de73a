/**
 * `pnpm sim` runs seeds one after the other, one seed with its trace, or a soak; `pnpm sim:mutants` plants known bugs
 * and looks for them in the same way. Exit codes: 0 if everything held, 1 if an invariant broke or a mutant was not
 * found, 2 for a wrong command line, 130 after an interruption.
 */

import { Command, type CommanderError, InvalidArgumentError, Option } from 'commander';
import { huntAll } from './mutants/hunt.js';
import { inLives } from './mutants/mutant.js';
import { MUTANTS } from './mutants/mutants.js';
import { KINDS, type RunKind } from './runs/kinds.js';
import { Session, type SessionOptions } from './runs/session.js';

interface SimOptions extends SessionOptions, Partial<Record<RunKind, boolean>> {
  readonly seed?: number;
  readonly case?: string;
}

const KIND_NAMES = Object.keys(KINDS) as RunKind[];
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
  .addOption(new Option('--case <name>', 'run this one stored case').conflicts(['seeds', 'minutes']))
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
  .addHelpText('after', '\nA seed that breaks an invariant is shrunk, kept under cases/ and runs first from then on.')
  .addHelpText('after', 'Exit codes: 0 all held, 1 an invariant broke, 2 wrong command line, 130 interrupted.')
  .enablePositionalOptions()
  .exitOverride(leave)
  .action(async (options: SimOptions) => {
    const seed = options.seed ?? seedOfEnvironment(options);
    if (seed === undefined && options.case === undefined && options.trace)
      program.error('error: --trace needs --seed or --case: it is for one run');
    process.exitCode = await start(seed, options);
  });

for (const [at, kind] of KIND_NAMES.entries())
  program.addOption(new Option(`--${kind}`, KINDS[kind].help).conflicts(KIND_NAMES.slice(0, at)));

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

async function start(seed: number | undefined, options: SimOptions): Promise<number> {
  const kind = KIND_NAMES.find((name) => options[name]) ?? 'clusters';
  const { simulator } = await import(KINDS[kind].module.href);
  const session = new Session(kind, simulator, options);
  const { case: name } = options;
  if (name === undefined) return seed === undefined ? session.runMany() : session.runOne(seed);
  return session.runCase(name) ?? program.error(`error: no case '${name}'; there are: ${session.caseNames.join(', ')}`);
}

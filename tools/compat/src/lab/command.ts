/** `pnpm lab`: runs scenarios and prints their table, or opens a shell in the lab. */
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { faultsOf, MEMORY_NAMES, SCENARIO_NAMES, scenarioOf, seedNames, stallsOf } from './catalogue.js';
import { AT_ONCE, buildParts, cleanUp, lacksLab, runLab } from './enter.js';
import { type Outcome, rowOf, TABLE_HEAD } from './outcome.js';

const USAGE = `usage: pnpm lab [SCENARIO | seed-NUMBER]... [--seeds=COUNT] [--at-once=${AT_ONCE}] [--shell]

Without arguments, it runs these: ${SCENARIO_NAMES.join(', ')}.
These run only when named: ${MEMORY_NAMES.join(', ')}.
--seeds    the random sequences from 1 to COUNT
--at-once  how many releases run side by side
--shell    opens a shell in which helm and kubectl reach the lab`;

function readArguments(): { scenarios: string[]; atOnce: number; shell: boolean } {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { seeds: { type: 'string' }, 'at-once': { type: 'string' }, shell: { type: 'boolean', default: false } },
  });
  const count = (flag: 'seeds' | 'at-once', fallback: number): number => {
    if (!/^[1-9]\d?$/.test(values[flag] ?? '1')) throw new Error(`--${flag} takes a number from 1 to 99`);
    return Number(values[flag] ?? fallback);
  };
  const named = new Set([...positionals.map((name) => scenarioOf(name).name), ...seedNames(count('seeds', 0))]);
  const scenarios = named.size > 0 || values.shell ? [...named] : SCENARIO_NAMES;
  return { scenarios, atOnce: count('at-once', AT_ONCE), shell: values.shell };
}

function orderOrExit(): ReturnType<typeof readArguments> {
  try {
    return readArguments();
  } catch (error) {
    console.error(process.argv.includes('--help') ? USAGE : `${(error as Error).message}\n\n${USAGE}`);
    return process.exit(2);
  }
}

function print(outcome: Outcome): void {
  console.log(rowOf(outcome));
  for (const figure of outcome.figures) console.log(`    ${figure}`);
  const faults = [...faultsOf(outcome), ...stallsOf(outcome)];
  if (faults.length === 0) return;
  process.exitCode = 1;
  console.error([...faults, ...outcome.steps, outcome.logFolder].map((line) => `    ${line}`).join('\n'));
}

const order = orderOrExit();
if (lacksLab()) process.exit(2);
const directory = await mkdtemp(join(tmpdir(), 'lab-'));
const parts = await buildParts(directory, order.scenarios);
if (order.scenarios.length > 0) console.log(TABLE_HEAD);
await runLab({ ...parts, ...order }, print);
await cleanUp(directory, process.exitCode === 1);

/** What a process starts and stops under ever new names must leave nothing behind. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';

const PROGRAM = fileURLToPath(new URL('churn.ts', import.meta.url));
/** Compiled code would grow the heap, and discarded bytecode would hide a leak. */
const STEADY = [
  '--expose-gc',
  '--no-opt',
  '--no-maglev',
  '--no-sparkplug',
  '--no-flush-bytecode',
  '--no-lazy-feedback-allocation',
];

it.each([
  { subject: 'client', rounds: 20, bytesPerRound: 2000 },
  { subject: 'embedded', rounds: 40, bytesPerRound: 1000 },
  { subject: 'cluster', rounds: 5, bytesPerRound: 10_000 },
  { subject: 'server', rounds: 3, bytesPerRound: 20_000 },
])(
  '$subject has the same heap and metrics after ten times the rounds',
  { timeout: 600_000 },
  async ({ subject, rounds, bytesPerRound }) => {
    const args = [...STEADY, '--import=tsx', '--conditions=@understudy/source', PROGRAM, subject, String(rounds)];
    const [early, late] = JSON.parse((await promisify(execFile)(process.execPath, args)).stdout);
    const growth = Math.round((late.heapBytes - early.heapBytes) / (9 * rounds));
    console.log(`${subject}: ${growth} bytes a round; ${early.series} and ${late.series} series`);
    expect(growth).toBeLessThan(bytesPerRound);
    expect(late.series).toBe(early.series);
  },
);

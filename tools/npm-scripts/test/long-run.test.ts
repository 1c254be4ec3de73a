import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { PART_NAMES, type PartName } from '../src/long-parts.js';
import { runParts, usageError } from '../src/long-run.js';
import { PartResults } from '../src/part-results.js';
import type { StepResult } from '../src/tier-step.js';

const COUNTS = { passed: 2, failed: 0, skipped: 0, deferred: 0 };
const PASSED: StepResult = {
  name: 'step',
  ok: true,
  durationMs: 45_000,
  failures: [],
  retried: [],
  unexpectedSkips: [],
  ...COUNTS,
};

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'long-run-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

async function run(commit: string, args: string[], faults: { [P in PartName]?: Partial<StepResult> | Error } = {}) {
  const ran: PartName[] = [];
  const runPart = async (part: PartName): Promise<StepResult[]> => {
    ran.push(part);
    if (faults[part] instanceof Error) throw faults[part];
    return [PASSED, { ...PASSED, ...faults[part] }];
  };
  const results = new PartResults(folder);
  return { ran, results: await runParts({ results, commit, seed: 1, isBackground: () => false, runPart }, args) };
}

it('a run continues after a failure, and the next repeats only the failed and incomplete parts', async () => {
  const first = await run('a', [], { install: { ok: false }, faults: { unexpectedSkips: ['power cuts'] } });
  const last = ['chart', 'chart-a', 'chart-b', 'chart-memory'];
  expect(first.ran).toEqual([...PART_NAMES.filter((part) => !last.includes(part)), ...last]);
  const second = await run('b', []);
  expect(second.ran).toEqual(['install', 'faults']);
  expect(second.results[0]).toMatchObject({ outcome: 'passed', commit: 'a', passed: 4, minutes: 1.5 });
});

it('a named part runs although it has passed', async () => {
  await run('a', []);
  expect((await run('a', ['ladder'])).ran).toEqual(['ladder']);
});

it('a fresh run that was interrupted resumes without older results', async () => {
  const { ran: all } = await run('a', []);
  await expect(run('b', ['--fresh'], { ladder: new Error('interrupted') })).rejects.toThrow('interrupted');
  expect((await run('b', [])).ran).toEqual(all.slice(all.indexOf('ladder')));
});

/** The parts that are running at the start of each part. */
async function overlapsOf(parts: PartName[]): Promise<PartName[][]> {
  const running = new Set<PartName>();
  const overlaps: PartName[][] = [];
  const runPart = async (part: PartName): Promise<StepResult[]> => {
    overlaps.push([...running.add(part)]);
    await setImmediate();
    running.delete(part);
    return [PASSED];
  };
  const isBackground = (part: PartName): boolean => part === 'lives' || part === 'mutants';
  await runParts({ results: new PartResults(folder), commit: 'a', seed: 1, isBackground, runPart }, parts);
  return overlaps;
}

it('the parts of the chart wait for the background parts', async () => {
  expect(await overlapsOf(['chart-a', 'lives', 'mutants'])).toEqual([['lives'], ['mutants'], ['chart-a']]);
});

it('one background part runs beside one other part', async () => {
  const overlaps = await overlapsOf(['lives', 'mutants', 'ladder', 'faults']);
  expect(overlaps).toEqual([['lives'], ['lives', 'ladder'], ['ladder', 'mutants'], ['mutants', 'faults']]);
});

it.each(['nothing', 'constructor', '--help'])("the unknown part '%s' is answered with the list of parts", (name) => {
  expect(usageError(['--fresh', 'ladder', name])).toMatch(
    new RegExp(`no part '${name}'.*${PART_NAMES.join(' .*')}`, 's'),
  );
});

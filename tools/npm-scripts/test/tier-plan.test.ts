import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { longFiles, PART_NAMES } from '../src/long-parts.js';
import { ROOT } from '../src/root.mjs';
import { SLOW_FILES } from '../src/slow-files.js';
import { quickSteps, stepsOfPart } from '../src/tier-plan.js';
import type { Step } from '../src/tier-step.js';

const filesOf = (steps: readonly Step[]): string[] => steps.flatMap(({ files = [] }) => files);

function longFilesBelow(folder: string): string[] {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : longFilesBelow(path);
    return path.endsWith('.long.test.ts') ? [path] : [];
  });
}

describe('the long tier', () => {
  const paths = longFiles(ROOT);

  it('has each long file in exactly one part', () => {
    const inParts = PART_NAMES.flatMap((part) => filesOf(stepsOfPart(part, 'full', paths)));
    const expected = ['packages', 'apps', 'tools'].flatMap(longFilesBelow);
    expect(inParts.sort()).toEqual(expected.sort());
  });

  it('has no part without files', () => {
    expect(PART_NAMES.filter((part) => filesOf(stepsOfPart(part, 'full', paths)).length === 0)).toEqual([]);
  });

  it('passes the size to every step', () => {
    const steps = PART_NAMES.flatMap((part) => stepsOfPart(part, 'smallest', paths));
    expect(steps.filter(({ env }) => env?.['TEST_SIZE'] !== 'smallest', paths)).toEqual([]);
  });

  it('has a nightly job for each part', () => {
    const workflow = readFileSync(join(ROOT, '.github/workflows/nightly.yml'), 'utf8');
    expect(PART_NAMES.filter((part) => !workflow.includes(` - ${part}\n`))).toEqual([]);
  });
});

describe('the quick tier', () => {
  it('leaves out no file that does not exist', () => {
    expect(SLOW_FILES.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
  });

  it('runs only tests if it has a filter, and keeps paths apart from flags', () => {
    const selected = { counted: true, files: ['mvcc', 'lease'], args: expect.arrayContaining(['-t', 'expires']) };
    expect(quickSteps(['mvcc', 'lease', '-t', 'expires'])).toMatchObject([selected, selected]);
  });
});

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { PART_NAMES } from '../src/long-parts.js';
import { ROOT } from '../src/root.mjs';
import { SLOW_FILES } from '../src/slow-files.js';
import { planTier } from '../src/tier-plan.js';
import type { Step } from '../src/tier-step.js';

function stepsOf(tier: string, ...args: string[]): readonly Step[] {
  const plan = planTier(tier, args);
  if (!plan.ok) throw new Error(plan.text);
  return plan.steps;
}

const filesOf = (steps: readonly Step[]): string[] => steps.flatMap(({ files = [] }) => files);

function longFilesBelow(folder: string): string[] {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : longFilesBelow(path);
    return path.endsWith('.long.test.ts') ? [path] : [];
  });
}

describe('the long tier', () => {
  it('has each long file and each slow file in exactly one part', () => {
    const inParts = PART_NAMES.flatMap((part) => filesOf(stepsOf('full', part)));
    const expected = [...['packages', 'apps', 'tools'].flatMap(longFilesBelow), ...SLOW_FILES];
    expect(inParts.sort()).toEqual(expected.sort());
  });

  it('has no part without files', () => {
    expect(PART_NAMES.filter((part) => filesOf(stepsOf('full', part)).length === 0)).toEqual([]);
  });

  it('is all of its parts if none is named', () => {
    expect(stepsOf('full')).toEqual(stepsOf('full', ...PART_NAMES));
  });

  it.each(['nothing', 'constructor', '--help'])("answers the unknown part '%s' with the list of parts", (name) => {
    const text = expect.stringMatching(new RegExp(`no part '${name}'.*${PART_NAMES.join(' .*')}`, 's'));
    expect(planTier('full', ['ladder', name])).toEqual({ ok: false, text });
  });
});

describe('the quick tier', () => {
  it('leaves out no file that does not exist', () => {
    expect(SLOW_FILES.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
  });

  it('runs only tests if it has a filter, and keeps paths apart from flags', () => {
    const selected = { counted: true, files: ['mvcc', 'lease'], args: expect.arrayContaining(['-t', 'expires']) };
    expect(stepsOf('quick', 'mvcc', 'lease', '-t', 'expires')).toMatchObject([selected, selected]);
  });
});

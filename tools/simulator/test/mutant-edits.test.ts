/** Mutants quote source text. These tests only read files, so `npm test` notices at once that a quote is outdated. */
import { expect, test } from 'vitest';
import { misfits } from '../src/mutants/build.js';
import { MUTANTS } from '../src/mutants/mutants.js';

const ADVICE =
  'Code that a mutant quotes has changed. Update its `file`, `find` and `replace` in tools/simulator/src/mutants/, ' +
  'so that it makes the same mistake in the new code. Then run `npm run sim:mutants -- NAME`';

test('every edit of every mutant fits the sources as they are', () => {
  expect(misfits(MUTANTS), ADVICE).toEqual([]);
});

test.each(['package.json', 'no-such-file.ts'])('an edit that does not fit %s is reported with its mutant', (file) => {
  const mutant = { name: 'gone', mistake: '', edits: [{ file, find: 'no such text', replace: '' }] };
  expect(misfits([mutant])).toEqual([expect.stringContaining(`mutant gone: ${file}`)]);
});

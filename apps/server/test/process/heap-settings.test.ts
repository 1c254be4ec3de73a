import { expect, it } from 'vitest';
import { heapFlags } from '../../src/process/heap-settings.js';

const MIB = 1024 * 1024;
const flagsOf = (heapMib: number, nodeOptions = ''): string[] =>
  heapFlags({ heapBytes: heapMib * MIB, totalBytes: 1024 * MIB }, nodeOptions);

it('the young generation is kept small only beside a small heap', () => {
  expect(flagsOf(4)).toContain('--semi-space-growth-factor=1');
  expect(flagsOf(52)).toEqual(['--heap-growing-percent=300', '--no-allocation-site-pretenuring']);
});

it('a flag that Node was started with is left as it is, in any spelling', () => {
  expect(flagsOf(52, '--heap_growing_percent=30')).toEqual(['--no-allocation-site-pretenuring']);
  expect(flagsOf(52, '--allocation-site-pretenuring')).toEqual(['--heap-growing-percent=300']);
});

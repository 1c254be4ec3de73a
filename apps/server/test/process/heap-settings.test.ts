import { expect, it } from 'vitest';
import { heapFlags } from '../../src/process/heap-settings.js';

const MIB = 1024 * 1024;
const flagsOf = (heapMib: number, nodeOptions = '', v8 = '13.6'): string[] =>
  heapFlags({ heapBytes: heapMib * MIB, totalBytes: 1024 * MIB }, nodeOptions, v8);

it('the young generation is kept small only beside a small heap', () => {
  expect(flagsOf(4)).toContain('--semi-space-growth-factor=1');
  expect(flagsOf(52)).toEqual(['--heap-growing-percent=300', '--no-allocation-site-pretenuring']);
});

it('a flag that Node was started with is left as it is, in any spelling', () => {
  expect(flagsOf(52, '--heap_growing_percent=30')).toEqual(['--no-allocation-site-pretenuring']);
  expect(flagsOf(52, '--allocation-site-pretenuring')).toEqual(['--heap-growing-percent=300']);
});

it('only the V8 of Node 20 gets a flag that later ones would refuse', () => {
  expect(flagsOf(52, '', '11.3.244')).toContain('--interrupt-budget=20000');
  expect(flagsOf(52, '', '12.4.254')).not.toContain('--interrupt-budget=20000');
});

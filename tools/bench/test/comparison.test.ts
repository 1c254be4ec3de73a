import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { chartOf, SHOWN } from '../src/chart.js';
import { linesOf, readFigures, saveFigures, worseLines } from '../src/committed-figures.js';
import { Comparison, type Line } from '../src/comparison.js';
import { tableOf } from '../src/table.js';

const directory = mkdtempSync(join(tmpdir(), 'bench-figures-'));
afterAll(() => rmSync(directory, { recursive: true }));

function line(name: string, better: Line['better'], ours: readonly number[], theirs: readonly number[]): Line {
  const comparison = new Comparison();
  for (const value of ours) comparison.add('understudy', { name, unit: '', better }, value);
  for (const value of theirs) comparison.add('etcd', { name, unit: '', better }, value);
  return comparison.lines()[0] as Line;
}

test('ratios are those of runs that took turns, and their median counts', () => {
  expect(line('puts', 'more', [100, 50, 90], [100, 25, 30])).toMatchObject({
    ours: 90,
    ratio: { overall: 2, lowest: 1, highest: 3 },
  });
  expect(line('puts', 'more', [100], []).ratio).toBeNull();
});

test('spans count by their length, so that a single expensive one shows in the ratio', () => {
  const comparison = new Comparison();
  const cpu = { name: 'CPU', unit: '%', better: 'less' } as const;
  const addSpan = (ours: number, theirs: number, spanMs: number): void => {
    comparison.addSpan('understudy', cpu, ours, spanMs);
    comparison.addSpan('etcd', cpu, theirs, spanMs);
  };
  addSpan(10, 10, 1000);
  addSpan(10, 10, 1000);
  addSpan(80, 20, 2000);
  expect(comparison.lines()).toEqual([{ ...cpu, ours: 45, theirs: 15, ratio: { overall: 3, lowest: 1, highest: 4 } }]);
});

test('a line is worse if it differs by more than noise, in the direction that is bad', () => {
  const before = [line('puts', 'more', [100, 110], [100, 100]), line('p99', 'less', [100, 110], [100, 100])];
  const now = (puts: number, p99: number) => [
    line('puts', 'more', [puts, puts], [100, 100]),
    line('p99', 'less', [p99, p99], [100, 100]),
  ];
  expect(worseLines(now(70, 70), before)).toEqual(['puts: x0.70 of etcd’s, was x1.05'.replace('’', "'")]);
  expect(worseLines(now(130, 130), before)).toEqual(["p99: x1.30 of etcd's, was x1.05"]);
  expect(worseLines(now(98, 112), before)).toEqual([]);
});

test('saving replaces the measured scenarios, keeps the others with their machine, and drops those that are gone', () => {
  const file = join(directory, 'figures.json');
  const of = (machine: string, ...lines: Line[]) => ({ machine, lines, failures: [] });
  expect(readFigures(file)).toEqual({});
  const kept = of('a machine', line('kept', 'more', [1], [2]));
  const old = of('a machine', line('old', 'less', [1], [2]));
  saveFigures(['a', 'b', 'gone'], { a: old, b: kept, gone: old }, file);
  const measured = of('another', line('new', 'less', [3], [2]), line('ours alone', 'less', [3], []));
  const all = saveFigures(['a', 'b', 'never measured'], { a: measured }, file);
  expect(readFigures(file)).toEqual({ a: measured, b: kept });
  expect(linesOf(all).map(({ name }) => name)).toEqual(['new', 'ours alone', 'kept']);
});

test('the chart has all its bars, and inverts a figure of which less is better', () => {
  expect(chartOf(linesOf(readFigures())).match(/<rect /g)).toHaveLength(Object.keys(SHOWN).length);
  expect(chartOf([line('idle: memory', 'less', [4], [1])])).toContain('>0.25<');
});

test('the committed figures are from one kind of machine', () => {
  const machines = Object.values(readFigures()).map(({ machine }) => machine.split(' · ').slice(1).join());
  expect([...new Set(machines)]).toHaveLength(1);
});

test('the table has both sides, the ratio with its spread, and failed requests only if there were some', () => {
  const comparison = new Comparison('level', 'segments');
  const p99 = { name: 'put: p99', unit: 'ms', better: 'less' } as const;
  for (const value of [1000, 3000]) comparison.add('level', p99, value);
  for (const value of [2000, 2000]) comparison.add('segments', p99, value);
  comparison.addFailures('level', 'get', 0);
  for (const count of [3, 4]) comparison.addFailures('segments', 'put', count);
  expect(tableOf([comparison]).split('\n')).toEqual([
    '|  | level | segments | ratio | spread |',
    '| --- | --- | --- | --- | --- |',
    '| put: p99 | 2,000 ms | 2,000 ms | 1.00 | 0.50 to 1.50 |',
    '| put: **failed requests** in all runs | 0 | 7 |  |  |',
  ]);
});

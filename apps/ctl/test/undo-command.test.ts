import { execFileSync } from 'node:child_process';
import { prefixEnd } from '@understudy/client';
import { ClusterEvent, Deletion } from '@understudy/protocol';
import { expect, it } from 'vitest';
import { eventReports } from '../src/output/event-reports.js';
import { undoLines } from '../src/output/undo-command.js';
import { visible } from '../src/output/visible-text.js';

const range = (key: string, rangeEnd = '') => ({
  key: Buffer.from(key, 'latin1'),
  rangeEnd: Buffer.from(rangeEnd, 'latin1'),
});
const linesOf = (...ranges: Deletion['ranges']): string[] => undoLines(Deletion.create({ revision: 8, ranges }));

it('a deletion is followed by the command that undoes it, unless its keys are hidden', () => {
  const lines = (...ranges: Deletion['ranges']) => {
    const deletion = Deletion.create({ revision: 5120, ranges });
    return eventReports([ClusterEvent.create({ kind: 'deletion', user: 'app', text: 'deleted', deletion })], false)[0]
      ?.lines;
  };
  const first = '1970-01-01T00:00:00.000Z  deletion  app deleted';
  expect(lines(range('jobs/', 'jobs0'))).toEqual([first, '  undo: ctl undelete jobs/ --prefix --rev 5119']);
  expect(lines()).toEqual([first]);
});

it.each([
  [[range('a', 'c')], 'a c --rev 7'],
  [[range('a', '\0')], 'a --from-key --rev 7'],
  [[range('\0', '\0')], "'' --prefix --rev 7"],
  [[range('-a', '-b')], '--prefix --rev 7 -- -a'],
  [[range('a'), range('b/', 'b0')], 'a --rev 7; ctl undelete b/ --prefix --rev 7'],
])('the command selects the ranges of the request: %#', (ranges, words) => {
  expect(linesOf(...ranges)).toEqual([`undo: ctl undelete ${words}`]);
});

it.each([
  [range('id/\xc3\xff', 'id/\xc4'), 'id/ --prefix'],
  [range('page/1\0', 'page/9'), 'page/ --prefix'],
  [range('id/\x80', '\0'), 'id/ --from-key'],
])('a range that no argument can hold is widened, with a warning: %#', (deleted, words) => {
  expect(linesOf(deleted)).toEqual([`undo: ctl undelete ${words} --rev 7`, expect.stringContaining('--dry-run')]);
});

it.skipIf(process.platform === 'win32').each(["it's $(echo x) `echo y` *", '~', '#a b', 'é!\\', "a\n'7\x1b[2J\u202e"])(
  'a shell passes the prefix %j on unchanged',
  (prefix) => {
    const key = Buffer.from(prefix);
    const [line = ''] = linesOf({ key, rangeEnd: prefixEnd(key) });
    expect(visible(line)).toBe(line);
    const script = `ctl() { printf '%s\\0' "$@"; }; ${line.slice('undo: '.length)}`;
    expect(execFileSync('bash', ['-c', script]).toString()).toBe(`undelete\0${prefix}\0--prefix\0--rev\0${7}\0`);
  },
);

import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { readRecords } from '../src/format/records.js';
import { readHistory } from '../src/making/history.js';
import { TestMember } from './member.js';

test.each([0, 3])('a slow upload gets each revision once, with %i later ones in the history', async (later) => {
  const member = await TestMember.open();
  const revisions = Array.from({ length: 12 + later }, () => member.put('key', 'v'.repeat(1_000_000)));
  const wanted = revisions.slice(0, 12);
  const read: number[] = [];
  for await (const records of readRecords('history', readHistory(member, 1, Math.max(...wanted)))) {
    for (const record of records) if (record.kind === 'change') read.push(record.change.modRevision);
    if (read.length > wanted.length) break;
    // The watch gets ahead of the reader.
    do await setImmediate();
    while (member.mvcc.step());
  }
  expect(read).toEqual(wanted);
});

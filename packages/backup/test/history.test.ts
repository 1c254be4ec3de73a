import { Readable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { readRecords } from '../src/format/records.js';
import { readHistory } from '../src/making/history.js';
import { RecentChanges } from '../src/making/recent-changes.js';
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

/** Puts 600 keys, deletes them in one revision that is too long to gather, and puts another. */
function deleteMany(member: TestMember): string[] {
  const keys = Array.from({ length: 600 }, (_, at) => `k${1000 + at}`);
  const puts = keys.map((key) => `${key}@${member.put(key, 'v')}`);
  const deletion = { key: Buffer.from('k'), rangeEnd: Buffer.from('l'), prevKv: false };
  const revision = member.apply((mvcc) => mvcc.deleteRange(deletion));
  return [...puts, ...keys.map((key) => `${key}@${revision}`), `z@${member.put('z', 'v')}`];
}

async function changesIn(chunks: AsyncIterable<Uint8Array>): Promise<string[]> {
  const records = (await Array.fromAsync(readRecords('history', chunks))).flat();
  return records.flatMap((record) =>
    record.kind === 'change' ? `${Buffer.from(record.change.key)}@${record.change.modRevision}` : [],
  );
}

test.each([0, 1])('a long revision is read from the history, with %i later ones', async (later) => {
  const member = await TestMember.open({}, 10_000);
  const changes = deleteMany(member).slice(0, 1200 + later);
  expect(await changesIn(readHistory(member, 1, member.mvcc.revision - 1 + later))).toEqual(changes);
  expect(member.mvcc.stats().readers).toBe(0);
});

test('the recent changes get a long revision whole', async () => {
  const member = await TestMember.open({}, 10_000);
  const recent = new RecentChanges(member, 2 ** 30);
  const changes = deleteMany(member);
  await expect.poll(() => member.mvcc.stats()).toMatchObject({ readers: 0, watchesBehind: 0, watchesBlocked: 0 });
  const { after, chunks } = recent.cut();
  recent.close();
  expect(after.revision).toBe(1);
  expect(await changesIn(Readable.from(chunks))).toEqual(changes);
});

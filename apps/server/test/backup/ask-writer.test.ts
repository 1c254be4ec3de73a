import { BackupStatus } from '@understudy/protocol';
import { expect, it } from 'vitest';
import { askWriter } from '../../src/backup/ask-writer.js';

const SUCCEEDS = 9;

it.each([
  { claim: 'is retried at a new writer', writers: [1, SUCCEEDS], result: 'done', attempts: 2 },
  { claim: 'fails if the writer fails and stays', writers: [1, 1, SUCCEEDS], result: '1 failed', attempts: 1 },
  { claim: 'fails at the third writer', writers: [1, 2, 3, SUCCEEDS], result: '3 failed', attempts: 3 },
])('a requested backup $claim', async ({ writers, result, attempts }) => {
  let asked = 0;
  const status = () => BackupStatus.create({ memberId: writers[asked] ?? 0 });
  const answer = askWriter(status, async (writer) => {
    asked += 1;
    if (writer !== SUCCEEDS) throw new Error(`${writer} failed`);
    return 'done';
  });
  expect([await answer.catch(({ message }) => message), asked]).toEqual([result, attempts]);
});

// Checks the queue against the contract of a DatabaseState: node queue.test.js
import { test } from 'node:test';
import { databaseCases } from '@understudy/cluster/testing';
import { type Command, Queue } from './queue.js';

const lifeOf = (id: string): Command[] => [
  { kind: 'add', id, task: 'send mail' },
  { kind: 'take', nowMs: 0 },
  { kind: 'finish', id },
];
const harness = {
  open: (directory: string) => new Queue(directory),
  command: (n: number) => Buffer.from(JSON.stringify(lifeOf(`job-${Math.ceil(n / 3)}`)[(n - 1) % 3])),
  read: (queue: Queue) => queue.list(),
};
for (const { title, run } of databaseCases) test(title, () => run(harness));

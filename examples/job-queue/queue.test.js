// Checks the queue against the contract of a DatabaseState: node --test
import { test } from 'node:test';
import { databaseCases } from '@understudy/cluster/testing';
import { Queue } from './queue.js';

const harness = {
  open: (directory) => new Queue(directory),
  command: (n) => Buffer.from(JSON.stringify({ kind: 'add', id: `job-${n}`, task: 'send mail' })),
  read: (queue) => queue.list(),
};
for (const { title, run } of databaseCases) test(title, () => run(harness));

/**
 * What 100,000 puts write to disk, and how long members that are killed right after them take from their start until one
 * answers a linearizable read: a follower whose cluster runs on, and then the whole cluster.
 */
import type { TestMember } from '@understudy/testbed';
import { leaderFirst, runShape } from './measure.js';
import type { Run } from './pairs.js';
import { SMALL_BYTES } from './shapes.js';

/** What the servers write in this time after the last put counts too. */
const AFTER_PUTS_MS = 1000;

export async function bytesWritten(run: Run): Promise<void> {
  const name = 'written a put and member';
  const shape = { op: 'put', clients: 100, connections: 10, requests: 100_000, valueBytes: SMALL_BYTES } as const;
  run.add(name, (await run.load(name, shape, AFTER_PUTS_MS)).writtenBytes, 'bytes');
}

export async function restarts(run: Run): Promise<void> {
  await bytesWritten(run);
  const members = await leaderFirst(run.cluster);
  run.add('restart after 100,000 puts: a follower', await restartMs(members.slice(-1)), 'ms');
  run.add('restart after 100,000 puts: the cluster', await restartMs(members), 'ms');
}

async function restartMs(members: readonly TestMember[]): Promise<number> {
  await Promise.all(members.map(({ process }) => process.end('SIGKILL')));
  const { seconds } = await runShape(members, { client: 'go', op: 'first-read' }, () => {
    for (const { process } of members) process.start();
  });
  return seconds * 1000;
}

/**
 * What 100,000 puts write to disk, and how long members that are stopped right after them take from their start until one
 * answers a linearizable read: a follower whose cluster runs on, and then the whole cluster.
 */
import { setTimeout as delay } from 'node:timers/promises';
import type { TestMember } from '@understudy/testbed';
import { deviceWrittenBytes } from './device-writes.js';
import { leaderFirst, runShape } from './measure.js';
import type { Run } from './pairs.js';
import { print } from './print.js';
import { SMALL_BYTES } from './shapes.js';

/** What the servers write in this time after the last put counts too. */
const AFTER_PUTS_MS = 1000;
const PUTS = { op: 'put', clients: 100, connections: 10, requests: 100_000, valueBytes: SMALL_BYTES } as const;

export async function bytesWritten(run: Run): Promise<void> {
  const name = 'written to the device for a put and member';
  const { directory, members } = run.cluster;
  const before = deviceWrittenBytes(directory);
  const { answered, warmUps = 0 } = await run.load(name, PUTS);
  await delay(AFTER_PUTS_MS);
  const after = deviceWrittenBytes(directory);
  if (before === null || after === null) {
    print(
      `  ${name}: not measured, since /sys has no block device for ${directory}; set TMPDIR to a folder on ext4 or XFS`,
    );
  } else {
    run.add(name, (after - before) / (answered + warmUps) / members.length, 'bytes');
  }
}

export async function restartAfterStop(run: Run): Promise<void> {
  await run.load('puts before a restart', PUTS);
  await delay(AFTER_PUTS_MS);
  const members = await leaderFirst(run.cluster);
  run.add('restart after SIGTERM: a follower', await restartMs(members.slice(-1), 'SIGTERM'), 'ms');
}

export async function restartsAfterKill(run: Run): Promise<void> {
  await bytesWritten(run);
  const members = await leaderFirst(run.cluster);
  run.add('restart after a kill: a follower', await restartMs(members.slice(-1), 'SIGKILL'), 'ms');
  run.add('restart after a kill: the cluster', await restartMs(members, 'SIGKILL'), 'ms');
}

async function restartMs(members: readonly TestMember[], signal: NodeJS.Signals): Promise<number> {
  await Promise.all(members.map(({ process }) => process.end(signal)));
  const { seconds } = await runShape(members, { client: 'go', op: 'first-read' }, () => {
    for (const { process } of members) process.start();
  });
  return seconds * 1000;
}

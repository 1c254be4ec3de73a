/** What `@understudy/cluster` costs over bare raft-node: the same proposals on each in turns, with three processes. */
import { type ChildProcess, fork } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { on, once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '@understudy/testbed';
import type { Comparison } from '../comparison.js';
import type { PairsOptions } from '../pairs.js';
import { print } from '../print.js';
import { SMALL_BYTES } from '../shapes.js';
import { shown } from '../table.js';
import type { CounterOptions } from './counters.js';
import type { Load, LoadResult } from './member.js';

const PROPOSERS = [1000, 64, 1];
const WARM_UP_SECONDS = 2;
const SECONDS = 5;

/** The sides of `comparison` are keys of `COUNTERS`. */
export async function benchLibrary(
  comparison: Comparison,
  { runs, scale }: Pick<PairsOptions, 'runs' | 'scale'>,
): Promise<void> {
  for (let pair = 1; pair <= runs; pair += 1) {
    for (const side of pair % 2 === 1 ? comparison.sides : comparison.sides.toReversed()) {
      print(`pair ${pair} of ${runs}, ${side}`);
      await withMembers(side, async (members) => {
        for (const proposers of PROPOSERS) {
          await throughput(members, proposers, WARM_UP_SECONDS * scale);
          const perSecond = await throughput(members, proposers, SECONDS * scale);
          const name = `proposals, ${shown(proposers)} at a time`;
          comparison.add(side, { name, unit: '/s', better: 'more' }, perSecond);
          print(`  ${name}: ${shown(perSecond, '/s')}`);
        }
      });
    }
  }
}

async function withMembers(side: string, work: (members: readonly ChildProcess[]) => Promise<void>): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'understudy-bench-'));
  const peers = (await freePorts(3)).map((port) => `http://127.0.0.1:${port}`);
  const secret = randomUUID();
  const members = peers.map((url, at) => {
    const options: CounterOptions = { directory: join(folder, String(at)), url, peers, secret };
    // Without this process's source condition, the members run the built packages.
    return fork(new URL('member.ts', import.meta.url), [side, JSON.stringify(options)], { execArgv: ['--import=tsx'] });
  });
  const exited = Promise.allSettled(members.map((member) => once(member, 'exit')));
  try {
    await Promise.all(members.map(nextMessage));
    await work(members);
  } finally {
    for (const member of members) member.kill('SIGKILL');
    await exited;
    await rm(folder, { recursive: true });
  }
}

async function throughput(members: readonly ChildProcess[], proposers: number, seconds: number): Promise<number> {
  for (const member of members) member.send({ proposers, seconds, commandBytes: SMALL_BYTES } satisfies Load);
  for (const result of await Promise.all(members.map(nextMessage<LoadResult>))) if (result.led) return result.perSecond;
  throw new Error('the leader changed during the load');
}

async function nextMessage<Message>(member: ChildProcess): Promise<Message> {
  for await (const [message] of on(member, 'message', { close: ['exit'] })) return message;
  throw new Error(`a member has exited with ${member.signalCode ?? `code ${member.exitCode}`}`);
}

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
import type { COUNTERS, CounterOptions } from './counters.js';
import type { Load, LoadResult } from './member.js';

const PROPOSERS = [1000, 64, 1];
/** Each kind is compared with the same command on raft-node. */
const KINDS = [
  { kind: 'proposals', bare: 'raft-node', loads: PROPOSERS },
  { kind: 'proposals with ids', bare: 'raft-node', loads: PROPOSERS },
  { kind: 'typed commands', bare: 'raft-node with JSON', loads: PROPOSERS },
  { kind: 'scans of 100,000 records', bare: 'raft-node with scans', loads: [1] },
] as const;
const WARM_UP_SECONDS = 2;
/** The speed of a machine drifts within seconds, so both sides stay up and take short turns. */
const TURN_SECONDS = 0.25;
const TURNS = 16;

interface Side {
  readonly name: string;
  readonly members: readonly ChildProcess[];
}

export async function benchLibrary(
  comparison: Comparison,
  { runs, scale }: Pick<PairsOptions, 'runs' | 'scale'>,
): Promise<void> {
  const [first = '', second = ''] = comparison.sides;
  for (let pair = 1; pair <= runs; pair += 1) {
    print(`pair ${pair} of ${runs}`);
    for (const { kind, bare, loads } of KINDS) {
      await withMembers(kind, (ours) =>
        withMembers(bare, async (theirs) => {
          const sides = [
            { name: first, members: ours },
            { name: second, members: theirs },
          ];
          for (const proposers of loads) await compare(comparison, kind, sides, proposers, scale);
        }),
      );
    }
  }
}

async function compare(
  comparison: Comparison,
  kind: string,
  sides: readonly Side[],
  proposers: number,
  scale: number,
): Promise<void> {
  for (const { members } of sides) await throughput(members, proposers, WARM_UP_SECONDS * scale);
  const results = sides.map((side) => ({ side, perSecond: 0 }));
  for (let turn = 0; turn < TURNS; turn += 1) {
    for (const result of turn % 2 === 0 ? results : results.toReversed())
      result.perSecond += (await throughput(result.side.members, proposers, TURN_SECONDS * scale)) / TURNS;
  }
  const name = `${kind}, ${shown(proposers)} at a time`;
  for (const { side, perSecond } of results) {
    comparison.add(side.name, { name, unit: '/s', better: 'more' }, perSecond);
    print(`  ${side.name}, ${name}: ${shown(perSecond, '/s')}`);
  }
}

async function withMembers(
  counter: keyof typeof COUNTERS,
  work: (members: Side['members']) => Promise<void>,
): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'understudy-bench-'));
  const peers = (await freePorts(3)).map((port) => `http://127.0.0.1:${port}`);
  const secret = randomUUID();
  const members = peers.map((url, at) => {
    const options: CounterOptions = { directory: join(folder, String(at)), url, peers, secret };
    // Without this process's source condition, the members run the built packages.
    return fork(new URL('member.ts', import.meta.url), [counter, JSON.stringify(options)], {
      execArgv: ['--import=tsx'],
    });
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

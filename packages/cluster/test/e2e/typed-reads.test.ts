// What a query of a typed state gets, and what its caller gets.

import { expect, expectTypeOf, it, onTestFinished } from 'vitest';
import { defineState, startReplica } from '../../src/index.js';
import { PATIENT } from '../bank.js';
import { machines } from '../machines.js';

type Json = null | string | number | Json[] | { [name: string]: Json };
interface Job {
  name: string;
  tags: Set<string>;
  span: [number, number];
  input: Json;
}

const job = (name: string): Job => ({ name, tags: new Set(), span: [0, 1], input: null });

async function startQueue() {
  const [{ options }] = await machines(1);
  const state = defineState({
    initial: { queue: [job('pay'), job('archive')], byName: new Map([['pay', job('pay')]]) },
    commands: { tag: ({ byName }, tag: string) => void byName.get('pay')?.tags.add(tag) },
  });
  const replica = await startReplica({ ...options, state, policy: { activeSize: 1 } });
  onTestFinished(() => replica.stop());
  await replica.ready(PATIENT);
  return replica;
}

it('a caller may change what it has read, and the state stays as it was', async () => {
  const replica = await startQueue();
  for (const local of [false, true]) {
    const queue = await replica.read((state) => state.queue, { local });
    expectTypeOf(queue).toExtend<Job[]>();
    queue.reverse().pop();
    expect(await replica.read((state) => state.queue.map(({ name }) => name))).toEqual(['pay', 'archive']);
  }
});

it('a later command changes no value that was read, even through a promise or an iterator', async () => {
  const replica = await startQueue();
  const map: Map<string, Job> = await replica.read(({ byName }) => byName);
  const promised: Job | undefined = await replica.read(async ({ byName }) => byName.get('pay'));
  const iterated: Iterable<Job> = await replica.read(({ byName }) => byName.values());
  await replica.propose('tag', 'urgent');
  expect([map.get('pay'), promised, ...iterated]).toEqual([job('pay'), job('pay'), job('pay')]);
});

it('the type of the state in a query allows no change', async () => {
  const replica = await startQueue();
  await replica.read(({ queue, byName }) => {
    expectTypeOf(queue).not.toHaveProperty('sort');
    expectTypeOf(byName).not.toHaveProperty('set');
    expectTypeOf(queue[0]?.tags).toEqualTypeOf<ReadonlySet<string> | undefined>();
    expectTypeOf(queue[0]?.span).toEqualTypeOf<readonly [number, number] | undefined>();
  });
});

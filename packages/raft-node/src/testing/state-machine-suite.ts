/**
 * The contract of a state machine as test cases, for any test runner. A restart here closes and opens it, so the cases
 * cannot tell whether it syncs its files.
 */
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EMPTY_CONF_STATE } from '@understudy/raft-core';
import type { StagedSnapshot, StateMachine } from '../contracts/state-machine.js';
import { metaOf, Replica, received, type StateMachineHarness } from './state-machine-replica.js';

/** One rule of the contract; `run` rejects if the state machine breaks it. */
export interface StateMachineCase {
  readonly title: string;
  run<Machine extends StateMachine>(harness: StateMachineHarness<Machine>): Promise<void>;
}

/** Makes a new replica that has applied the log up to `index`. */
type ReplicaAt = (index: number) => Promise<Replica>;

/** The cases that every `StateMachine` must pass. */
export const stateMachineCases: readonly StateMachineCase[] = [
  rule('a new state is at index 0, without a configuration or a staged snapshot', async (at) => {
    const { machine } = await at(0);
    assert.deepEqual(metaOf(machine.durable), { index: 0, term: 0, confState: EMPTY_CONF_STATE });
    assert.equal(machine.stagedSnapshot(), null);
  }),
  rule('the same entries give the same state, and one more command gives another', async (at) => {
    const replica = await at(12);
    await assertSame(replica, await at(12));
    assert.notDeepEqual(await replica.read(), await (await at(13)).read());
  }),
  rule('a flush keeps the state, its index, term and configuration, after every kind of entry', async (at) => {
    const replica = await at(0);
    for (const index of [4, 5, 10, 11]) {
      await replica.applyTo(index);
      assert.deepEqual(await replica.flush(), replica.applied);
      assert.deepEqual(metaOf(replica.machine.durable), replica.applied);
      await replica.restart();
      await assertSame(replica, await at(index));
    }
  }),
  rule('a restart finds exactly the state at `durable`, though entries were applied during a flush', async (at) => {
    const replica = await at(6);
    const [reached] = await Promise.all([replica.flush(), replica.applyTo(13)]);
    assert(reached.index >= 6, `a flush at 6 reached ${reached.index}`);
    await replica.applyTo(17);
    const promised = Math.max(reached.index, replica.machine.durable.index);
    await replica.restart();
    assert(replica.applied.index >= promised, `${promised} was durable; a restart found ${replica.applied.index}`);
    await assertSame(replica, await at(replica.applied.index));
  }),
  rule('a snapshot does not change with later entries, and can be sent to two peers at once', async (at) => {
    const [source, expected, ...targets] = [await at(12), await at(12), await at(0), await at(0)];
    await source.withSnapshot(async (snapshot) => {
      await source.applyTo(23);
      await source.flush();
      await Promise.all(targets.map(async (target) => target.install(await target.stage(snapshot))));
    });
    for (const target of targets) await assertSame(target, expected);
  }),
  rule('an install durably replaces the state, and entries follow it', async (at) => {
    const [source, target] = [await at(12), await at(4)];
    await target.install(await send(source, target));
    assert.deepEqual(metaOf(target.machine.durable), source.applied);
    await target.applyTo(14);
    await assertSame(target, await at(14));
    await target.restart();
    await assertSame(target, await at(Math.max(12, target.applied.index)));
  }),
  rule('a flush after an install has the configuration of the snapshot', async (at) => {
    const target = await at(4);
    await target.install(await send(await at(12), target));
    await target.applyTo(13);
    assert.deepEqual(await target.flush(), target.applied);
  }),
  rule('a staged snapshot changes nothing until it is installed, which a restart can do', async (at) => {
    const [source, target] = [await at(12), await at(4)];
    const { hash } = await send(source, target);
    await assertSame(target, await at(4));
    await target.restart();
    const found = target.machine.stagedSnapshot() ?? assert.fail('the restart has lost the staged snapshot');
    assert.equal(found.hash, hash);
    await target.install(found);
    await assertSame(target, source);
  }),
  rule('a snapshot that is still staged after its install can be installed again', async (at) => {
    const [source, target] = [await at(12), await at(4)];
    await target.install(await send(source, target));
    await target.restart();
    const found = target.machine.stagedSnapshot();
    if (found !== null) await target.install(found);
    await assertSame(target, source);
  }),
  rule('a discarded snapshot is gone after a restart, and does not take the next one with it', async (at) => {
    const [source, target] = [await at(23), await at(4)];
    await send(await at(12), target);
    target.machine.discardStaged();
    await target.restart();
    assert.equal(target.machine.stagedSnapshot(), null);
    await send(await at(12), target);
    target.machine.discardStaged();
    await target.install(await send(source, target));
    await assertSame(target, source);
  }),
  rule('a stream that fails stages nothing, and the next one succeeds', async (at) => {
    const [source, target] = [await at(12), await at(4)];
    await source.withSnapshot(async (snapshot) => {
      async function* broken() {
        for await (const chunk of received(snapshot)) {
          yield chunk;
          break;
        }
        throw new Error('the stream broke');
      }
      await assert.rejects(target.machine.stageSnapshot(source.applied, broken()));
    });
    assert.equal(target.machine.stagedSnapshot(), null);
    await assertSame(target, await at(4));
    await target.install(await send(source, target));
    await assertSame(target, source);
  }),
];

function rule(title: string, check: (at: ReplicaAt) => Promise<void>): StateMachineCase {
  return {
    title,
    async run(harness) {
      const root = await mkdtemp(join(tmpdir(), 'state-machine-'));
      const replicas: Replica[] = [];
      try {
        await check(async (index) => {
          const directory = await mkdtemp(join(root, 'replica-'));
          const replica = new Replica(harness, directory, await harness.open(directory));
          replicas.push(replica);
          await replica.applyTo(index);
          return replica;
        });
      } finally {
        await Promise.allSettled(replicas.map(async ({ machine }) => machine.close()));
        await rm(root, { recursive: true, force: true });
      }
    },
  };
}

function send(source: Replica, target: Replica): Promise<StagedSnapshot> {
  return source.withSnapshot((snapshot) => target.stage(snapshot));
}

async function assertSame(actual: Replica, expected: Replica): Promise<void> {
  assert.deepEqual(actual.applied, expected.applied);
  assert.deepEqual(await actual.read(), await expected.read());
}

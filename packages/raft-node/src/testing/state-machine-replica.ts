/** Drives one state machine of a harness as a node would, for the cases of the contract. */
import assert from 'node:assert/strict';
import { setImmediate } from 'node:timers/promises';
import { promisify } from 'node:util';
import { ConfChangeTransition, ConfChangeType, type SnapshotMeta } from '@understudy/raft-core';
import { LongApply, type StagedSnapshot, type StateMachine, type StateSnapshot } from '../contracts/state-machine.js';

/** What `stateMachineCases` need to know about an implementation. */
export interface StateMachineHarness<Machine extends StateMachine = StateMachine> {
  /** Opens what is stored in this directory, which exists and is empty the first time. */
  open(directory: string): Machine | Promise<Machine>;
  /** The command for this log index: always the same, and it changes what `read` returns. */
  command(index: number): Uint8Array;
  /** The whole state as plain data, or a promise of it. */
  read(machine: Machine): unknown;
  /** The context of the change that adds this voter. Default: no bytes. */
  context?(memberId: number): Uint8Array;
}

export class Replica<Machine extends StateMachine = StateMachine> {
  /** The last entry that the machine was given. */
  applied: SnapshotMeta;

  constructor(
    private readonly harness: StateMachineHarness<Machine>,
    private readonly directory: string,
    public machine: Machine,
  ) {
    this.applied = metaOf(machine.durable);
  }

  async read(): Promise<unknown> {
    return structuredClone(await this.harness.read(this.machine));
  }

  /**
   * Applies the log that all replicas share. Of every ten entries, the first adds a voter, the fifth is a refused change,
   * and the tenth is the empty entry of a new term.
   */
  async applyTo(last: number): Promise<void> {
    for (let index = this.applied.index + 1; index <= last; index++) {
      const term = 1 + Math.floor(index / 10);
      this.applied = { ...this.applied, index, term };
      if (index % 10 === 1) this.#addVoter(term);
      else if (index % 10 === 5) this.machine.applyConfChange(null, this.applied);
      else if (index % 10 !== 0) {
        const result = this.machine.apply({ index, term, data: this.harness.command(index), local: undefined });
        assert(!(result instanceof Promise), 'apply must be synchronous');
        while (result instanceof LongApply && result.step() === null) await setImmediate();
      }
      // A node never yields between the end of a command and this call.
      this.machine.appliedTo(index, term);
      await setImmediate();
    }
  }

  async flush(): Promise<SnapshotMeta> {
    const reached = await promisify(this.machine.flush).call(this.machine);
    return metaOf(reached ?? assert.fail('flush must call back with the point that it reached'));
  }

  async restart(): Promise<void> {
    await this.machine.close();
    this.machine = await this.harness.open(this.directory);
    this.applied = metaOf(this.machine.durable);
  }

  async withSnapshot<T>(use: (snapshot: StateSnapshot) => Promise<T>): Promise<T> {
    const snapshot = await promisify(this.machine.openSnapshot).call(this.machine);
    assert(snapshot, 'openSnapshot must call back with a snapshot');
    return use(snapshot).finally(() => snapshot.close());
  }

  stage(snapshot: StateSnapshot): Promise<StagedSnapshot> {
    return this.machine.stageSnapshot(metaOf(snapshot.meta), received(snapshot));
  }

  async install(staged: StagedSnapshot): Promise<void> {
    await promisify(this.machine.installSnapshot).call(this.machine, staged);
    this.applied = metaOf(staged.meta);
  }

  #addVoter(nodeId: number): void {
    const { confState } = this.applied;
    this.applied = { ...this.applied, confState: { ...confState, voters: [...confState.voters, nodeId] } };
    const changes = [{ type: ConfChangeType.AddNode, nodeId }];
    const context = this.harness.context?.(nodeId) ?? new Uint8Array(0);
    this.machine.applyConfChange({ transition: ConfChangeTransition.Auto, changes, context }, this.applied);
  }
}

/** Without the fields that an implementation may have added. */
export function metaOf({ index, term, confState }: SnapshotMeta): SnapshotMeta {
  return { index, term, confState };
}

/** As a transport delivers it: copied, and divided at other places. */
export async function* received(snapshot: StateSnapshot): AsyncGenerator<Uint8Array> {
  for await (const chunk of snapshot.chunks(new AbortController().signal)) {
    const size = Math.ceil(chunk.length / 3);
    for (let at = 0; at < chunk.length; at += size) yield new Uint8Array(chunk.subarray(at, at + size));
  }
}

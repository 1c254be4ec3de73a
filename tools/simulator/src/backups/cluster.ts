/** One of the clusters that share a backup prefix: production, a drill or a clone. Each has its own network and history. */

import type { MethodDescriptor } from '@understudy/protocol';
import type { MemoryFiles } from '@understudy/store/testing';
import { type Revisions, Writes } from '../guarantees/writes.js';
import { DirectClient } from '../machines/direct-client.js';
import type { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import type { History } from './history.js';
import type { StoreLink } from './store-link.js';

/** What a cluster starts from: a disk for each voter, and the history that led to them. */
export interface Image {
  readonly disks: readonly MemoryFiles[];
  readonly history: History;
  /** The writes that the disks must have. Absent after a restore or recovery, by which the operator gives writes up. */
  readonly acknowledged?: Revisions;
}

export class Cluster {
  /** Its clients send nothing. */
  isIdle = false;
  hasEnded = false;
  /** The backup writer in the last status. */
  writerId = 0;
  readonly client: DirectClient;
  readonly writes: Writes;

  constructor(
    readonly name: string,
    readonly fleet: Fleet,
    readonly history: History,
    readonly links: ReadonlyMap<Machine, StoreLink>,
    inherited: Revisions | undefined,
  ) {
    this.client = new DirectClient(fleet);
    this.writes = new Writes(fleet, this.client, inherited, name);
  }

  get machines(): readonly Machine[] {
    return this.fleet.machines;
  }

  get revision(): number {
    return this.history.moments.at(-1)?.revision ?? 1;
  }

  /** Calls any member, with the client certificate of root. Resolves with null if the call fails. */
  async call<Input extends object, Output extends object>(
    method: MethodDescriptor<Input, Output>,
    fields: Partial<Input> = {},
    timeoutMs?: number,
  ): Promise<Output | null> {
    const serving = this.machines.filter(({ serves }) => serves);
    if (serving.length === 0) return null;
    return this.client.call(this.fleet.random.pick(serving), method, fields, timeoutMs);
  }

  /** Takes a snapshot of all disks at the same instant. */
  takeImage(): Image {
    const disks = this.machines.map(({ files }) => files.clone());
    for (const disk of disks) disk.crash();
    return { disks, history: this.history.fork(), acknowledged: this.writes.acknowledged };
  }

  start(): void {
    for (const machine of this.hasEnded ? [] : this.machines) machine.start();
  }

  end(): Promise<void> {
    this.hasEnded = true;
    return this.fleet.end();
  }
}

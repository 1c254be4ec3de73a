/** One of the clusters that share a backup prefix: production, a drill or a clone. Each has its own network and history. */
import type { MethodDescriptor } from '@understudy/protocol';
import type { MemoryFiles } from '@understudy/store/testing';
import type { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import type { History } from './history.js';
import type { StoreLink } from './store-link.js';

/** What a cluster starts from: a disk for each voter, and the history that led to them. */
export interface Image {
  readonly disks: readonly MemoryFiles[];
  readonly history: History;
}

const TIMEOUT_MS = 1_000;

export class Cluster {
  /** Its clients send nothing. */
  isIdle = false;
  hasEnded = false;
  /** The backup writer in the last status. */
  writerId = 0;

  constructor(
    readonly name: string,
    readonly fleet: Fleet,
    readonly history: History,
    readonly links: ReadonlyMap<Machine, StoreLink>,
  ) {}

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
    timeoutMs = TIMEOUT_MS,
  ): Promise<Output | null> {
    const serving = this.machines.filter(({ serves }) => serves);
    if (serving.length === 0) return null;
    const request = method.input.create(fields);
    const call = { raw: method.input.encode(request), timeoutMs, commonName: 'root' };
    const answer = this.fleet.random
      .pick(serving)
      .call(async ({ dispatcher }) => (await dispatcher.unary(method, request, call)) as Output);
    // A machine without power never answers.
    return Promise.race([answer.catch(() => null), this.fleet.pause(timeoutMs).then(() => null)]);
  }

  /** Takes a snapshot of all disks at the same instant. */
  takeImage(): Image {
    const disks = this.machines.map(({ files }) => files.clone());
    for (const disk of disks) disk.crash();
    return { disks, history: this.history.fork() };
  }

  start(): void {
    for (const machine of this.hasEnded ? [] : this.machines) machine.start();
  }

  end(): Promise<void> {
    this.hasEnded = true;
    return this.fleet.end();
  }
}

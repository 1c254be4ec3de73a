/**
 * The invariant `writes-readable`: a linearizable read returns every write that its cluster has acknowledged, or fails.
 * One instance stands for one cluster. A run in which an operator gives writes up must say so, with `keepOnly`.
 */
import { KVService } from '@understudy/protocol';
import type { Client } from '../machines/client.js';
import type { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import { expectWithin } from '../machines/poll.js';
import { Violation } from '../violation.js';

/** The range that has the keys of all workloads. */
export const ALL_KEYS = { key: Buffer.from('k'), rangeEnd: Buffer.from('l') };

/** By key: the revision of its last write. */
export type Revisions = ReadonlyMap<string, number>;

const READS_WITHIN_MS = 60_000;

export class Writes {
  private readonly revisions: Map<string, number>;
  private sent = 0;

  /** `inherited` are the writes on the disks that the cluster starts from. `name` keeps its keys apart from those. */
  constructor(
    private readonly fleet: Fleet,
    private readonly client: Client,
    inherited: Revisions = new Map(),
    private readonly name = 'main',
  ) {
    this.revisions = new Map(inherited);
  }

  /** A copy, which later writes do not change. */
  get acknowledged(): Revisions {
    return new Map(this.revisions);
  }

  /** A key that no workload overwrites or deletes. */
  newKey(): string {
    return `kept/${this.name}/${++this.sent}`;
  }

  /** Writes a new key. Resolves with whether the write was acknowledged. */
  async put(machine: Machine, valueBytes = 1): Promise<boolean> {
    const key = this.newKey();
    const request = { key: Buffer.from(key), value: Buffer.alloc(valueBytes, key) };
    const answer = await this.client.call(machine, KVService.methods.put, request);
    if (answer !== null) this.record(key, answer.header?.revision ?? 0);
    return answer !== null;
  }

  /** Adds an acknowledged write of another client. Its key must never be deleted. */
  record(key: string, revision: number): void {
    this.revisions.set(key, Math.max(revision, this.revisions.get(key) ?? 0));
  }

  /** Gives up the writes of all other keys. */
  keepOnly(keys: ReadonlySet<string>): void {
    for (const key of this.revisions.keys()) if (!keys.has(key)) this.revisions.delete(key);
  }

  /** Resolves with null if the read fails. */
  async keysAt(machine: Machine, { serializable = false } = {}): Promise<Set<string> | null> {
    const found = await this.read(machine, serializable);
    return found && new Set(found.keys());
  }

  /** Resolves with whether the machine has answered. A missing write fails the fleet, so nobody has to await this. */
  async verifyAt(machine: Machine): Promise<boolean> {
    const expected = this.acknowledged;
    const found = await this.read(machine, false);
    if (found === null) return false;
    const lost = [...expected].filter(([key, revision]) => (found.get(key) ?? -1) < revision).map(([key]) => key);
    if (lost.length > 0) {
      const text = `${machine.name} answers without ${lost.length} of ${expected.size} acknowledged writes, first ${lost[0]}`;
      this.fleet.violated(new Violation('writes-readable', text));
    }
    return true;
  }

  /** Verifies the answers of all these machines, and waits until there is at least one. */
  expectReadable(machines: readonly Machine[]): Promise<void> {
    return expectWithin(this.fleet, 'liveness', READS_WITHIN_MS, async () => {
      const answered = await this.fleet.done(Promise.all(machines.map((machine) => this.verifyAt(machine))));
      return answered.includes(true) ? null : `no read succeeds at ${machines.map(({ name }) => name)}`;
    });
  }

  private async read(machine: Machine, serializable: boolean): Promise<Revisions | null> {
    const request = { ...ALL_KEYS, keysOnly: true, serializable };
    const answer = await this.client.call(machine, KVService.methods.range, request);
    return answer && new Map(answer.kvs.map(({ key, modRevision }) => [Buffer.from(key).toString(), modRevision]));
  }
}

/** The acknowledged writes. Every value that a server returns is compared with the one that was sent for its revision. */
import { expectSafe } from '@understudy/testbed';
import { expect } from 'vitest';
import type { Json } from '../../ways/protocols.js';
import { revisionOf } from './answers.js';

/** Keys and values are in base64, as in the JSON gateway. */
export interface Put {
  readonly key: string;
  readonly value: string;
}

interface Version extends Put {
  readonly revision: number;
}

export class History {
  /** The versions of each key, oldest first. Two writes of one key never overlap. */
  readonly #versions = new Map<string, Version[]>();
  revision = 1;
  compacted = 1;

  add(put: Put, revision: number): void {
    this.#versions.set(put.key, [...(this.#versions.get(put.key) ?? []), { ...put, revision }]);
    this.revision = Math.max(this.revision, revision);
  }

  compact(revision: number): void {
    this.compacted = revision;
    for (const [key, versions] of this.#versions) {
      const kept = versions.filter((_, index) => (versions[index + 1]?.revision ?? Infinity) > revision);
      this.#versions.set(key, kept);
    }
  }

  countAfter(revision: number): number {
    return [...this.#versions.values()].flat().filter((version) => version.revision > revision).length;
  }

  /** `kv` must be what `key` had at `revision`, or undefined if the key did not exist. */
  expectValue(what: string, kv: unknown, key: string, revision: number): void {
    const sent = this.#versions.get(key)?.findLast((version) => version.revision <= revision);
    const found = (kv ?? {}) as Partial<Put> & { mod_revision?: string };
    const subject = `${what}, key ${atob(key)} at revision ${revision}`;
    expect([found.key, found.mod_revision], subject).toEqual([sent?.key, sent?.revision.toString()]);
    expectSafe(`wrong bytes in ${subject}`, wrongOffsets(found.value ?? '', sent?.value ?? ''));
  }

  /** `revision` is the one that the range asked for, if any. */
  expectRange(what: string, answer: Json, keys: readonly string[], revision?: number): void {
    const kvs = (answer['kvs'] ?? []) as Json[];
    expect(kvs.length, what).toBe(keys.length);
    for (const [index, key] of keys.entries()) this.expectValue(what, kvs[index], key, revision ?? revisionOf(answer));
  }

  /** The events must be those of all writes after `revision`, each once and with its previous value. */
  expectEvents(what: string, events: readonly Json[], revision: number): void {
    const seen = new Set<string>();
    for (const { kv, prev_kv } of events) {
      const { key, mod_revision } = kv as Put & { mod_revision: string };
      this.expectValue(what, kv, key, Number(mod_revision));
      this.expectValue(`${what}, previous value`, prev_kv, key, Number(mod_revision) - 1);
      seen.add(`${key} ${mod_revision}`);
    }
    const count = this.countAfter(revision);
    expect([events.length, seen.size], what).toEqual([count, count]);
  }
}

function wrongOffsets(found: string, sent: string): string[] {
  if (found === sent) return [];
  const [actual, expected] = [Buffer.from(found, 'base64'), Buffer.from(sent, 'base64')];
  if (actual.length !== expected.length) return [`${actual.length} bytes instead of ${expected.length}`];
  return [...expected.keys()].filter((at) => actual[at] !== expected[at]).map((at) => `${at} of ${expected.length}`);
}

/**
 * Finds the prefixes whose records take the most space, in steps, from the index alone. Keys come in order, so only the
 * prefixes of the current key and the largest finished ones are in memory. Requests may be applied between the steps.
 */
import { bytesOf } from '../contracts/key-bytes.js';
import type { KeyEntry } from './key-entry.js';
import type { KeyTree } from './key-tree.js';
import { VersionWalk } from './version-walk.js';

export interface PrefixSize {
  /** It ends with one of `/:._-`, or is a whole key, or has the greatest length. Empty for all keys. */
  readonly prefix: Uint8Array;
  /** Keys that exist now. */
  readonly keys: number;
  /** Of all versions and tombstones, including those of longer prefixes. */
  readonly bytes: number;
  /** The part of `bytes` that is not the current version of a key. */
  readonly historyBytes: number;
}

const SEPARATORS = '/:._-';
const MAX_PREFIX_BYTES = 128;
const MAX_PREFIXES = 10;
/** A prefix is left out if it has less than this share of all bytes, */
const LEAST_SHARE = 0.01;
/** or if one longer prefix has this share of its bytes, and so says more. */
const DOMINANT_SHARE = 0.9;
const KEYS_PER_STEP = 64;

class Tally {
  keys = 0;
  bytes = 0;
  historyBytes = 0;
  largestChildBytes = 0;

  /** A leaf has no longer prefixes below it. */
  constructor(
    readonly prefix: string,
    readonly isLeaf: boolean,
  ) {}

  covers(name: string): boolean {
    return this.isLeaf ? name === this.prefix : name.startsWith(this.prefix);
  }
}

class PrefixTallies {
  private readonly all = new Tally('', false);
  /** The prefixes of the current key, shortest first. Each counts a longer one when that is closed. */
  private readonly open = [this.all];
  /** Descending by bytes. */
  private readonly largest: Tally[] = [];

  add(entry: KeyEntry, from: number, to: number): void {
    const tally = this.enter(entry.key.slice(0, MAX_PREFIX_BYTES));
    for (let position = from; position < to; position++) {
      const size = entry.sizeAt(position);
      tally.bytes += size;
      if (entry.isNewest(position) && entry.live) tally.keys++;
      else tally.historyBytes += size;
    }
  }

  finish(): PrefixSize[] {
    const { all, largest } = this;
    while (this.top !== all) this.close();
    return [all, ...largest.filter(({ bytes }) => bytes >= LEAST_SHARE * all.bytes)].map(
      ({ prefix, keys, bytes, historyBytes }) => ({ prefix: bytesOf(prefix), keys, bytes, historyBytes }),
    );
  }

  private get top(): Tally {
    return this.open.at(-1) as Tally;
  }

  private enter(name: string): Tally {
    while (!this.top.covers(name)) this.close();
    for (let at = this.top.prefix.length; at < name.length; at++) {
      const isSeparator = SEPARATORS.includes(name.charAt(at));
      if (isSeparator || at === name.length - 1) this.open.push(new Tally(name.slice(0, at + 1), !isSeparator));
    }
    return this.top;
  }

  private close(): void {
    const closed = this.open.pop() as Tally;
    const { top: parent, largest } = this;
    parent.keys += closed.keys;
    parent.bytes += closed.bytes;
    parent.historyBytes += closed.historyBytes;
    parent.largestChildBytes = Math.max(parent.largestChildBytes, closed.bytes);
    if (closed.largestChildBytes >= DOMINANT_SHARE * closed.bytes) return;
    if (closed.bytes <= (largest[MAX_PREFIXES - 1]?.bytes ?? 0)) return;
    largest.splice(largest.findLastIndex(({ bytes }) => bytes >= closed.bytes) + 1, 0, closed);
    largest.splice(MAX_PREFIXES);
  }
}

/** The result has all keys first, then the largest prefixes in descending order. */
export function* largestPrefixes(index: KeyTree): Generator<undefined, PrefixSize[]> {
  const tallies = new PrefixTallies();
  const walk = new VersionWalk();
  while (!walk.step(index, KEYS_PER_STEP, (entry, from, to) => tallies.add(entry, from, to))) yield;
  return tallies.finish();
}

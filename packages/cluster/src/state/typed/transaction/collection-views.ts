/**
 * The views of stored maps and sets. They are subclasses and not proxies, since Node's own checks, such as
 * `util.isDeepStrictEqual`, take no proxy for a map. Every method works on the stored collection.
 */

import { inspect } from 'node:util';
import { KeyOrder } from './key-order.js';
import { type Recorder, STORED } from './view.js';

type Entry = [key: unknown, value: unknown];

/** The only real item of a view. It cannot be cloned, so a clone of the view fails instead of being empty. */
const NOT_CLONEABLE = Symbol('a part of the state, which only the global structuredClone copies');

export class MapView extends Map<unknown, unknown> {
  readonly #recorder: Recorder;
  readonly #stored: Map<unknown, unknown>;

  constructor(recorder: Recorder, stored: Map<unknown, unknown>) {
    super();
    this.#recorder = recorder;
    this.#stored = stored;
    super.set(NOT_CLONEABLE, null);
    // A save keeps no fields of a map.
    Object.preventExtensions(this);
  }

  get [STORED](): object {
    return this.#stored;
  }

  override get size(): number {
    return this.#stored.size;
  }

  override has(key: unknown): boolean {
    return this.#stored.has(this.#recorder.toKey(key));
  }

  override get(key: unknown): unknown {
    return this.#recorder.toVisible(this.#stored.get(this.#recorder.toKey(key)));
  }

  override set(visibleKey: unknown, visible: unknown): this {
    const [recorder, stored] = [this.#recorder, this.#stored];
    const key = recorder.toStored(visibleKey);
    const value = recorder.toStored(visible);
    if (stored.has(key)) {
      const former = stored.get(key);
      if (Object.is(former, value)) return this;
      recorder.beforeChange(() => stored.set(key, former));
    } else {
      recorder.beforeChange(() => stored.delete(key));
      KeyOrder.onInsert(stored, key);
    }
    stored.set(key, value);
    return this;
  }

  getOrInsert(key: unknown, value: unknown): unknown {
    return this.getOrInsertComputed(key, () => value);
  }

  getOrInsertComputed(key: unknown, compute: (key: unknown) => unknown): unknown {
    if (!this.has(key)) this.set(key, compute(key));
    return this.get(key);
  }

  override delete(visibleKey: unknown): boolean {
    return this.#delete(this.#recorder.toKey(visibleKey));
  }

  override clear(): void {
    for (const key of this.#stored.keys()) this.#delete(key);
  }

  override keys(): MapIterator<unknown> {
    return new MappedIterator(this.#stored.keys(), (key) => this.#recorder.toVisible(key));
  }

  override values(): MapIterator<unknown> {
    return new MappedIterator(this.#stored.values(), (value) => this.#recorder.toVisible(value));
  }

  override entries(): MapIterator<Entry> {
    const recorder = this.#recorder;
    return new MappedIterator(
      this.#stored.entries(),
      (entry): Entry => [recorder.toVisible(entry[0]), recorder.toVisible(entry[1])],
    );
  }

  override [Symbol.iterator](): MapIterator<Entry> {
    return this.entries();
  }

  override forEach(visit: (value: unknown, key: unknown, map: this) => void, self?: unknown): void {
    for (const [key, value] of this) visit.call(self, value, key, this);
  }

  [inspect.custom](): unknown {
    return this.#recorder.copy(this.#stored);
  }

  #delete(key: unknown): boolean {
    const stored = this.#stored;
    if (!stored.has(key)) return false;
    const former = stored.get(key);
    this.#recorder.beforeDelete(stored, () => stored.set(key, former));
    return stored.delete(key);
  }
}

export class SetView extends Set<unknown> {
  readonly #recorder: Recorder;
  readonly #stored: Set<unknown>;

  constructor(recorder: Recorder, stored: Set<unknown>) {
    super();
    this.#recorder = recorder;
    this.#stored = stored;
    super.add(NOT_CLONEABLE);
    Object.preventExtensions(this);
  }

  get [STORED](): object {
    return this.#stored;
  }

  override get size(): number {
    return this.#stored.size;
  }

  override has(item: unknown): boolean {
    return this.#stored.has(this.#recorder.toKey(item));
  }

  override add(visible: unknown): this {
    const stored = this.#stored;
    const item = this.#recorder.toStored(visible);
    if (stored.has(item)) return this;
    this.#recorder.beforeChange(() => stored.delete(item));
    KeyOrder.onInsert(stored, item);
    stored.add(item);
    return this;
  }

  override delete(item: unknown): boolean {
    return this.#delete(this.#recorder.toKey(item));
  }

  override clear(): void {
    for (const item of this.#stored) this.#delete(item);
  }

  override values(): SetIterator<unknown> {
    return new MappedIterator(this.#stored.values(), (item) => this.#recorder.toVisible(item));
  }

  override keys(): SetIterator<unknown> {
    return this.values();
  }

  override entries(): SetIterator<Entry> {
    return new MappedIterator(this.values(), (item): Entry => [item, item]);
  }

  override [Symbol.iterator](): SetIterator<unknown> {
    return this.values();
  }

  override forEach(visit: (value: unknown, key: unknown, set: this) => void, self?: unknown): void {
    for (const item of this) visit.call(self, item, item, this);
  }

  override union<Item>(other: ReadonlySetLike<Item>): Set<unknown> {
    return new Set(this).union(other);
  }

  override difference<Item>(other: ReadonlySetLike<Item>): Set<unknown> {
    return new Set(this).difference(other);
  }

  override symmetricDifference<Item>(other: ReadonlySetLike<Item>): Set<unknown> {
    return new Set(this).symmetricDifference(other);
  }

  override intersection<Item>(other: ReadonlySetLike<Item>): Set<Item> {
    const common = this.#stored.intersection(this.#asStored(other));
    return new Set(common.values().map((item) => this.#recorder.toVisible(item) as Item));
  }

  override isSubsetOf(other: ReadonlySetLike<unknown>): boolean {
    return this.#stored.isSubsetOf(this.#asStored(other));
  }

  override isSupersetOf(other: ReadonlySetLike<unknown>): boolean {
    return this.#stored.isSupersetOf(this.#asStored(other));
  }

  override isDisjointFrom(other: ReadonlySetLike<unknown>): boolean {
    return this.#stored.isDisjointFrom(this.#asStored(other));
  }

  [inspect.custom](): unknown {
    return this.#recorder.copy(this.#stored);
  }

  /** With this, the built-in methods visit only the smaller set. */
  #asStored(other: ReadonlySetLike<unknown>): ReadonlySetLike<unknown> {
    const recorder = this.#recorder;
    return {
      size: other.size,
      has: (item) => other.has(recorder.toVisible(item)),
      keys(): SetIterator<unknown> {
        return new MappedIterator(other.keys(), (item) => recorder.toKey(item));
      },
    };
  }

  #delete(item: unknown): boolean {
    const stored = this.#stored;
    if (!stored.has(item)) return false;
    this.#recorder.beforeDelete(stored, () => stored.add(item));
    return stored.delete(item);
  }
}

// Libraries compare and copy collections by their constructors.
MapView.prototype.constructor = Map;
SetView.prototype.constructor = Set;

/** Unlike the result of `Iterator.prototype.map`, and like a map's own iterator, it continues after a `break`. */
class MappedIterator<From, To> extends Iterator<To, undefined> {
  readonly #source: Iterator<From>;
  readonly #convert: (item: From) => To;

  constructor(source: Iterator<From>, convert: (item: From) => To) {
    super();
    this.#source = source;
    this.#convert = convert;
  }

  next(): IteratorResult<To, undefined> {
    const next = this.#source.next();
    return next.done ? { value: undefined, done: true } : { value: this.#convert(next.value), done: false };
  }
}

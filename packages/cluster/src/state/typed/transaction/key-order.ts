/**
 * The order in maps, sets and objects, for the undo of a deletion. JavaScript tells the position of a key only
 * by listing the collection. So a large collection is listed once, and the list is then extended at each insertion.
 */

import { types } from 'node:util';
import { setField } from '../../values.js';

export type Keyed = object;

/** Listing a smaller collection for each command costs less than keeping its list. */
const MIN_KEPT_KEYS = 32;

export class KeyOrder {
  static #kept = new WeakMap<Keyed, KeyOrder>();
  /** Has every key of the collection, and perhaps deleted ones. The last occurrences are in the collection's order. */
  readonly #list: unknown[];
  /** The list is dropped after as many changes as it had items. That bounds its memory, and pays for the next listing. */
  #changesLeft: number;

  private constructor(collection: Keyed) {
    this.#list = types.isMap(collection) || types.isSet(collection) ? [...collection.keys()] : Object.keys(collection);
    this.#changesLeft = this.#list.length;
  }

  /** Returns a function that restores the present order, once the collection has its present content again. */
  static save(collection: Keyed): () => void {
    const order = KeyOrder.#kept.get(collection) ?? new KeyOrder(collection);
    const { length } = order.#list;
    if (length >= MIN_KEPT_KEYS) KeyOrder.#kept.set(collection, order);
    return () => {
      for (const key of order.#list.slice(0, length)) moveToEnd(collection, key);
      if (length >= MIN_KEPT_KEYS) KeyOrder.#kept.set(collection, new KeyOrder(collection));
    };
  }

  static onInsert(collection: Keyed, key: unknown): void {
    const order = KeyOrder.#afterChange(collection);
    if (order !== undefined) order.#list.push(key);
  }

  static onDelete(collection: Keyed): void {
    KeyOrder.#afterChange(collection);
  }

  /** To be called after a change outside a transaction. */
  static forgetAll(): void {
    KeyOrder.#kept = new WeakMap();
  }

  static #afterChange(collection: Keyed): KeyOrder | undefined {
    const order = KeyOrder.#kept.get(collection);
    if (order === undefined) return undefined;
    order.#changesLeft -= 1;
    if (order.#changesLeft === 0) KeyOrder.#kept.delete(collection);
    return order;
  }
}

/** Does nothing if the collection lacks the key. */
function moveToEnd(collection: Keyed, key: unknown): void {
  if (types.isSet(collection)) {
    if (collection.delete(key)) collection.add(key);
  } else if (types.isMap(collection)) {
    const value = collection.get(key);
    if (collection.delete(key)) collection.set(key, value);
  } else if (Object.hasOwn(collection, key as string)) {
    const value = Reflect.get(collection, key as string);
    if (Reflect.deleteProperty(collection, key as string)) setField(collection, key as string, value);
  }
}

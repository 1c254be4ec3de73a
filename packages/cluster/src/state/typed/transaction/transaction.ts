/**
 * Makes the changes of one command take effect whole or not at all. The command works on views, which change the stored
 * objects at once and record how to undo that. See "Transactions" in DESIGN.md.
 *
 * Each object has two forms. The state holds only the stored form, and the command holds only the visible one:
 *
 *   stored                           visible
 *   object, array, map or set        a view
 *   large typed array                a view, in the first attempt
 *   date, bytes or another leaf      the same object, whose content is saved first
 *   an empty shell                   a new object of the command, which `commit` copies into the shell
 */

import { types } from 'node:util';
import { copyValue } from '../../values.js';
import { examine, type Finding, isHarmful, sentenceOf } from '../plain-data.js';
import { Walk } from '../walk.js';
import { bytesView, MIN_VIEWED_BYTES } from './bytes-view.js';
import { MapView, SetView } from './collection-views.js';
import { type Keyed, KeyOrder } from './key-order.js';
import { isLeaf, saveLeaf } from './leaves.js';
import { arrayView, recordView } from './record-views.js';
import { fillShell, shellOf } from './shells.js';
import { type Recorder, storedBehind } from './view.js';

/** Returns false if there was nothing to undo. */
type Undo = () => unknown;

export class Transaction<Data extends object> implements Recorder {
  /** Must stay alive: see CONTRIBUTING.md. */
  static readonly shape = new Transaction({}, 'real');
  /**
   * How the command gets large typed arrays: the `real` ones, or `views`. Those become `viewed` with the first one, and
   * `needed` if a view was not enough, which makes the commit fail.
   */
  bytes: 'real' | 'views' | 'viewed' | 'needed';
  readonly #data: Data;
  /** The view of `#data`. */
  readonly state: Data;
  // Most commands need few of these collections, so each is created at its first use.
  /** By the stored form. */
  #visible: Map<object, object> | undefined;
  /** The stored form of each visible object that is not a view. */
  #stored: Map<object, object> | undefined;
  /** The objects whose shells `commit` fills. */
  #newObjects: object[] | undefined;
  /** The stored errors that the command could give a field, which a save would lose. */
  #errors: object[] | undefined;
  /** The collections from which a key was deleted. */
  #shrunk: Set<Keyed> | undefined;
  /** The oldest first. */
  readonly #undos: Undo[] = [];
  /** The first value that the state must not keep. */
  #refused: { readonly value: unknown; readonly finding: Finding } | null = null;
  #isOpen = true;

  constructor(data: Data, bytes: 'real' | 'views') {
    this.bytes = bytes;
    this.#data = data;
    this.state = this.#reveal(data) as Data;
  }

  toVisible(stored: unknown): unknown {
    if (typeof stored !== 'object' || stored === null) return stored;
    if (stored === this.#data) return this.state;
    this.#visible ??= new Map();
    let visible = this.#visible.get(stored);
    if (visible === undefined) {
      visible = this.#reveal(stored);
      this.#visible.set(stored, visible);
    }
    return visible;
  }

  toStored(visible: unknown): unknown {
    if (typeof visible === 'function' || typeof visible === 'symbol') this.refuse(visible, examine(visible) as Finding);
    if (typeof visible !== 'object' || visible === null) return visible;
    const known = storedBehind(visible) ?? this.#stored?.get(visible);
    if (known !== undefined) return known;
    const shell = shellOf(visible);
    this.#pair(shell, visible);
    this.#newObjects ??= [];
    this.#newObjects.push(visible);
    return shell;
  }

  toKey(visible: unknown): unknown {
    if (typeof visible !== 'object' || visible === null) return visible;
    return storedBehind(visible) ?? this.#stored?.get(visible) ?? visible;
  }

  beforeChange(undo: Undo): void {
    if (!this.#isOpen) throw new TypeError('the state cannot be changed after its command has returned');
    this.#undos.push(undo);
  }

  beforeDelete(collection: Keyed, undo: Undo): void {
    this.#shrunk ??= new Set();
    if (!this.#shrunk.has(collection)) {
      this.beforeChange(KeyOrder.save(collection));
      this.#shrunk.add(collection);
    }
    this.beforeChange(undo);
    KeyOrder.onDelete(collection);
  }

  refuse(value: unknown, finding: Finding): void {
    this.#refused ??= { value, finding };
  }

  copy<Value>(visible: Value): Value {
    return copyValue(visible, (part) => {
      const stored = storedBehind(part) ?? part;
      const seen = this.#visible?.get(stored);
      return seen !== undefined && this.#stored?.has(seen) ? seen : stored;
    });
  }

  /** Returns the result without views. Throws a TypeError if a new value is not plain data; `rollBack` must follow. */
  commit(result: unknown): unknown {
    const detached =
      typeof result === 'object' && result !== null ? (storedBehind(result) ?? this.copy(result)) : result;
    if (this.#newObjects !== undefined) this.#fillShells(this.#newObjects);
    if (this.#errors !== undefined) this.#checkErrors(this.#errors);
    if (this.#refused !== null)
      throw new TypeError(sentenceOf(this.#pathOf(this.#refused.value), this.#refused.finding));
    // The command may have caught the error.
    if (this.bytes === 'needed') this.#needBytes();
    this.#isOpen = false;
    return detached;
  }

  /** Returns whether the command had changed anything. */
  rollBack(): boolean {
    this.#isOpen = false;
    let hasChanged = false;
    for (const undo of this.#undos.splice(0).reverse()) if (undo() !== false) hasChanged = true;
    return hasChanged;
  }

  /** Filling a shell adds the new objects in it to the list, so no depth overflows the stack. */
  #fillShells(newObjects: readonly object[]): void {
    for (const object of newObjects) {
      const shell = this.toKey(object) as object;
      const finding = examine(object);
      if (finding !== null && isHarmful(finding)) this.refuse(shell, finding);
      else fillShell(shell, object, this);
    }
  }

  #checkErrors(errors: readonly object[]): void {
    for (const error of errors) {
      const finding = examine(error);
      if (finding !== null) this.refuse(error, finding);
    }
  }

  #pair(stored: object, visible: object): void {
    this.#stored ??= new Map();
    this.#stored.set(visible, stored);
    this.#visible ??= new Map();
    this.#visible.set(stored, visible);
  }

  #reveal(stored: object): object {
    if (Object.getPrototypeOf(stored) === Object.prototype) return recordView(this, stored);
    if (Array.isArray(stored)) return arrayView(this, stored);
    if (types.isMap(stored)) return new MapView(this, stored);
    if (types.isSet(stored)) return new SetView(this, stored);
    if (this.bytes !== 'real' && types.isTypedArray(stored) && stored.byteLength >= MIN_VIEWED_BYTES) {
      if (this.bytes === 'views') this.bytes = 'viewed';
      return bytesView(this, stored as Uint8Array, () => this.#needBytes());
    }
    if (!isLeaf(stored)) return recordView(this, stored);
    this.#pair(stored, stored);
    this.#undos.push(saveLeaf(stored));
    if (types.isNativeError(stored) && examine(stored) === null) {
      this.#errors ??= [];
      this.#errors.push(stored);
    }
    return stored;
  }

  #needBytes(): never {
    this.bytes = 'needed';
    throw new Error('the command needs a large typed array itself, and runs again');
  }

  /** Only a refusal pays for this search. */
  #pathOf(stored: unknown): string {
    let path: string | undefined;
    const walk: Walk = new Walk(this.#data, 'state', {
      begin(value) {
        if (value === stored) path = walk.path;
        return '';
      },
    });
    while (path === undefined && !walk.advance(1));
    return path ?? 'a value that the command has stored';
  }
}

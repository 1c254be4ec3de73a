/** The views of stored objects and arrays: proxies that behave like them, and record each change. */

import { inspect } from 'node:util';
import { setField } from '../../values.js';
import { symbolKeyFinding } from '../plain-data.js';
import { KeyOrder } from './key-order.js';
import { type Recorder, STORED } from './view.js';

type Fields = Record<string | symbol, unknown>;

/** A call takes only so many arguments. */
const MAX_SPREAD_ITEMS = 10_000;
const HANDLER = Symbol('the handler of a view');

/**
 * A proxy must report the very values of a frozen target, and a stored object may be frozen. So all views have these empty
 * targets. `console.log` looks at the target, and must show the content.
 */
const INSPECTION = {
  [inspect.custom](this: Fields): unknown {
    return (this[HANDLER] as RecordHandler).copy();
  },
};
const RECORD_TARGET = { ...INSPECTION };
const ARRAY_TARGET = Object.assign([], INSPECTION);

export function recordView(recorder: Recorder, stored: object): object {
  return new Proxy(RECORD_TARGET, new RecordHandler(recorder, stored as Fields));
}

export function arrayView(recorder: Recorder, stored: unknown[]): object {
  return new Proxy(ARRAY_TARGET, new ArrayHandler(recorder, stored as Fields & unknown[]));
}

class RecordHandler<Stored extends Fields = Fields> implements ProxyHandler<object> {
  readonly recorder: Recorder;
  readonly stored: Stored;

  constructor(recorder: Recorder, stored: Stored) {
    this.recorder = recorder;
    this.stored = stored;
  }

  copy(): unknown {
    return this.recorder.copy(this.stored);
  }

  get(_target: object, key: string | symbol): unknown {
    if (typeof key === 'symbol') return key === STORED ? this.stored : key === HANDLER ? this : this.stored[key];
    const value = this.stored[key];
    if (typeof value !== 'object' || (key === '__proto__' && !Object.hasOwn(this.stored, key))) return value;
    return this.recorder.toVisible(value);
  }

  has(_target: object, key: string | symbol): boolean {
    return key in this.stored;
  }

  ownKeys(): (string | symbol)[] {
    return Reflect.ownKeys(this.stored);
  }

  getOwnPropertyDescriptor(target: object, key: string | symbol): PropertyDescriptor | undefined {
    const { stored } = this;
    if (!Object.hasOwn(stored, key)) return undefined;
    const isField = key !== 'length' || !Array.isArray(stored);
    return { value: this.get(target, key), writable: true, enumerable: isField, configurable: isField };
  }

  getPrototypeOf(): object | null {
    return Object.getPrototypeOf(this.stored);
  }

  set(_target: object, key: string | symbol, value: unknown): boolean {
    if (key === '__proto__' && !Object.hasOwn(this.stored, key)) this.setPrototypeOf();
    this.write(key, value);
    return true;
  }

  defineProperty(_target: object, key: string | symbol, field: PropertyDescriptor): boolean {
    const { writable, enumerable, configurable } = { ...this.getOwnPropertyDescriptor(_target, key), ...field };
    if (!('value' in field && writable && enumerable && configurable))
      throw new TypeError(`the state keeps only ordinary fields, so assign ${String(key)} instead of defining it`);
    this.write(key, field.value);
    return true;
  }

  deleteProperty(_target: object, key: string | symbol): boolean {
    const { stored } = this;
    if (!Object.hasOwn(stored, key)) return true;
    const former = stored[key];
    const undo = (): boolean => setField(stored, key, former);
    if (Array.isArray(stored)) this.recorder.beforeChange(undo);
    else this.recorder.beforeDelete(stored, undo);
    return Reflect.deleteProperty(stored, key);
  }

  setPrototypeOf(): never {
    throw new TypeError('the state keeps no prototypes; use a Map if a key may be __proto__');
  }

  preventExtensions(): never {
    throw new TypeError('a stored object cannot be frozen or sealed, since a save does not keep that');
  }

  protected write(key: string | symbol, visible: unknown): void {
    const { stored, recorder } = this;
    const value = recorder.toStored(visible);
    if (typeof key === 'symbol') recorder.refuse(stored, symbolKeyFinding(key));
    if (Object.hasOwn(stored, key)) {
      const former = stored[key];
      if (Object.is(former, value)) return;
      recorder.beforeChange(() => setField(stored, key, former));
      (stored as Fields)[key] = value;
      return;
    }
    recorder.beforeChange(() => Reflect.deleteProperty(stored, key));
    KeyOrder.onInsert(stored, key);
    if (!setField(stored, key, value)) throw new TypeError(`cannot set ${String(key)}, since the object is frozen`);
  }
}

class ArrayHandler extends RecordHandler<Fields & unknown[]> {
  override get(target: object, key: string | symbol): unknown {
    const value = super.get(target, key);
    return typeof value === 'function' ? (NATIVE_SPEED.get(value) ?? value) : value;
  }

  /** Takes and returns visible items. 0 <= start <= length */
  splice(start: number, count: number, items: readonly unknown[]): unknown[] {
    const { stored, recorder } = this;
    const added = items.map((item) => recorder.toStored(item));
    let removed: unknown[] | undefined;
    if (added.length === 0 && (count <= 0 || start === stored.length)) return [];
    recorder.beforeChange(() => removed !== undefined && replaceItems(stored, start, added.length, removed));
    removed = stored.splice(start, count, ...added);
    return removed.map((item) => recorder.toVisible(item));
  }

  protected override write(key: string | symbol, visible: unknown): void {
    const { stored, recorder } = this;
    const { length } = stored;
    if (key === 'length') {
      const next = Number(visible);
      if (next === length) return;
      const removed = stored.slice(next);
      recorder.beforeChange(() => {
        Reflect.set(stored, 'length', length);
        for (const at of Object.keys(removed)) setField(stored, next + Number(at), removed[Number(at)]);
      });
      stored.length = next;
      return;
    }
    if (!Object.hasOwn(stored, key)) recorder.beforeChange(() => Reflect.set(stored, 'length', length));
    super.write(key, visible);
  }
}

/** Like `splice`, for any number of items, and it keeps their holes. */
function replaceItems(list: unknown[], start: number, count: number, items: readonly unknown[]): void {
  const first = items.slice(0, MAX_SPREAD_ITEMS);
  list.splice(start, count, ...first);
  for (let at = MAX_SPREAD_ITEMS; at < items.length; at += MAX_SPREAD_ITEMS)
    list.splice(start + at, 0, ...items.slice(at, at + MAX_SPREAD_ITEMS));
  for (let at = 0; at < items.length; at++) if (!(at in items)) Reflect.deleteProperty(list, start + at);
}

function positionIn({ length }: readonly unknown[], given: unknown): number {
  const position = Math.trunc(Number(given)) || 0;
  return position < 0 ? Math.max(length + position, 0) : Math.min(position, length);
}

type Method = (handler: ArrayHandler, parameters: unknown[]) => unknown;

const search =
  (name: 'includes' | 'indexOf' | 'lastIndexOf'): Method =>
  ({ stored, recorder }, [item, ...rest]) =>
    Reflect.apply(stored[name], stored, [recorder.toKey(item), ...rest]);

/** Through the proxy, these methods would visit items that the command does not touch. */
const METHODS = {
  push(handler, items) {
    handler.splice(handler.stored.length, 0, items);
    return handler.stored.length;
  },
  unshift(handler, items) {
    handler.splice(0, 0, items);
    return handler.stored.length;
  },
  shift: (handler) => handler.splice(0, 1, [])[0],
  splice(handler, parameters) {
    const [start, count, ...items] = parameters;
    const removedCount = parameters.length === 1 ? Number.POSITIVE_INFINITY : Math.trunc(Number(count)) || 0;
    return handler.splice(positionIn(handler.stored, start), removedCount, items);
  },
  includes: search('includes'),
  indexOf: search('indexOf'),
  lastIndexOf: search('lastIndexOf'),
} satisfies Record<string, Method>;

/** The replacement of each of those built-in methods. */
const NATIVE_SPEED = new Map<unknown, unknown>(
  Object.entries<Method>(METHODS).map(([name, method]) => {
    const native = Reflect.get(Array.prototype, name);
    const replacement = function (this: Fields, ...parameters: unknown[]): unknown {
      const handler = this[HANDLER];
      return handler instanceof ArrayHandler ? method(handler, parameters) : Reflect.apply(native, this, parameters);
    };
    return [native, replacement];
  }),
);

/** What a query of a typed state may do with the state, and what its caller gets. */

import { types } from 'node:util';
import { copyValue } from '../state/values.js';

type Primitive = string | number | bigint | boolean | symbol | null | undefined;
type Leaf = Primitive | Date | RegExp | ArrayBufferLike | ArrayBufferView | ((...rest: never[]) => unknown);

/** The state as a query sees it: read-only at every depth. */
export type ReadonlyState<Value> = unknown extends Value
  ? Value
  : Value extends Leaf
    ? Value
    : Value extends ReadonlyMap<infer Key, infer Item>
      ? ReadonlyMap<ReadonlyState<Key>, ReadonlyState<Item>>
      : Value extends ReadonlySet<infer Item>
        ? ReadonlySet<ReadonlyState<Item>>
        : Value extends readonly (infer Item)[]
          ? Item[] extends Value
            ? readonly ReadonlyState<Item>[]
            : { readonly [Name in keyof Value]: ReadonlyState<Value[Name]> }
          : { readonly [Name in keyof Value]: ReadonlyState<Value[Name]> };

/** The value of a query as its caller gets it: a copy, which the caller may change. */
export type QueryResult<Value> = unknown extends Value
  ? Value
  : Value extends Leaf
    ? Value
    : Value extends PromiseLike<infer Later>
      ? Promise<QueryResult<Later>>
      : Value extends ReadonlyMap<infer Key, infer Item>
        ? Map<QueryResult<Key>, QueryResult<Item>>
        : Value extends ReadonlySet<infer Item>
          ? Set<QueryResult<Item>>
          : Value extends readonly (infer Item)[]
            ? Item[] extends Value
              ? QueryResult<Item>[]
              : { -readonly [Name in keyof Value]: QueryResult<Value[Name]> }
            : Value extends IterableIterator<infer Item>
              ? IteratorObject<QueryResult<Item>, undefined>
              : { -readonly [Name in keyof Value]: QueryResult<Value[Name]> };

/** A promise or an iterator would reach into the state later, so it is replaced by one of copies. */
export function copyResult(value: unknown): unknown {
  if (types.isPromise(value)) return value.then(copyResult);
  return value instanceof Iterator ? copyValue([...value]).values() : copyValue(value);
}

/** The option `initial` of a definition, in the forms that its states need. */

import { invalidArgument } from '../../runtime/errors.js';
import { hashOf } from '../values.js';
import { canonicalText, hasKey, isComplete } from './canonical-text.js';
import { decodeValue, encodeValue } from './encoding.js';
import {
  deleteValue,
  EACH,
  type Fields,
  isMissing,
  type Path,
  pathsBelow,
  type Shape,
  shapeAt,
  shapeOf,
  valuesAt,
} from './shape.js';

export class Initial {
  /** Must not be changed. Its top-level fields have their texts. */
  readonly shape: Shape;
  /** Equal for definitions with the same fields, whatever their values are. */
  readonly hash: string;
  readonly #bytes: Uint8Array;
  readonly #data: Fields;

  /** Throws `invalid-argument`. */
  constructor(value: object) {
    if (Object(value) !== value) throw invalidArgument('initial', 'must be an object of plain data');
    this.#bytes = encodeValue('initial', value, ['everything', 'content', 'methods', 'prototype']);
    this.#data = this.create();
    // This refuses a cycle.
    canonicalText(this.#data);
    this.shape = shapeOf(this.#data);
    this.hash = hashOf(canonicalText(this.shape));
    for (const [key, field] of this.shape.inner ?? []) if (key !== EACH) field.text = canonicalText(this.#data[key]);
  }

  create<Data = Fields>(): Data {
    return decodeValue(this.#bytes);
  }

  /** The value must not be changed. */
  valueAt(path: Path): unknown {
    return valuesAt(this.#data, path)[0];
  }

  copyOfShape(path: Path): Shape {
    return structuredClone(shapeAt(this.shape, path)) ?? {};
  }

  /**
   * A save of an earlier release has only the `text` of each top-level field's initial value. This sorts the nested fields
   * that `data` lacks: they are new, or a command has deleted them, or the text does not tell.
   */
  compareWithText(key: string, text: string, data: object): { added: Path[]; unclear: Path[] } {
    const own = shapeAt(this.shape, [key]);
    if (own === undefined || own.text === text) return { added: [], unclear: [] };
    const paths = pathsBelow(own, [key]);
    const missing = paths.filter((path) => isMissing(data, path));
    const former = this.create();
    for (const path of missing) if (!path.includes(EACH)) deleteValue(former, path);
    if (canonicalText(former[key]) === text)
      return { added: missing.filter((path) => !path.includes(EACH)), unclear: [] };
    const isNew = (path: Path): boolean => isComplete(text) && !hasKey(text, path.at(-1) as string);
    const wasDeleted = (path: Path): boolean =>
      hasKey(text, path.at(-1) as string) && paths.every((other) => other === path || other.at(-1) !== path.at(-1));
    return { added: missing.filter(isNew), unclear: missing.filter((path) => !isNew(path) && !wasDeleted(path)) };
  }
}

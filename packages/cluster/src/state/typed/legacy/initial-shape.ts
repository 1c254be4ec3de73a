/** The fields of `initial`, in the form in which 0.2.0 stores and publishes them. */

import { copyValue, hashOf } from '../../values.js';
import type { Fields } from '../paths.js';
import { canonicalText, hasKey, isComplete } from './canonical-text.js';
import {
  deleteValue,
  EACH,
  isMissing,
  type Path,
  pathsBelow,
  type Shape,
  shapeAt,
  shapeOf,
  valuesAt,
} from './shape.js';

export class InitialShape {
  /** Must not be changed. Its top-level fields have their texts. */
  readonly root: Shape;
  /** Equal for definitions with the same fields, whatever their values are. */
  readonly hash: string;
  readonly #initial: Fields;

  /** Throws `invalid-argument` if `initial` has a cycle. */
  constructor(initial: Fields) {
    this.#initial = initial;
    canonicalText(initial);
    this.root = shapeOf(initial);
    this.hash = hashOf(canonicalText(this.root));
    for (const [key, field] of this.root.inner ?? []) if (key !== EACH) field.text = canonicalText(initial[key]);
  }

  /** The value must not be changed. */
  valueAt(path: Path): unknown {
    return valuesAt(this.#initial, path)[0];
  }

  copyAt(path: Path): Shape {
    return copyValue(shapeAt(this.root, path)) ?? {};
  }

  /**
   * The earliest saves have only the `text` of each top-level field's initial value. Returns the nested fields that `data`
   * lacks and that the text shows to be new. A command may have deleted the others.
   */
  addedSince(key: string, text: string, data: object): Path[] {
    const own = shapeAt(this.root, [key]);
    if (own === undefined || own.text === text) return [];
    const missing = pathsBelow(own, [key]).filter((path) => !path.includes(EACH) && isMissing(data, path));
    const former = copyValue(this.#initial);
    for (const path of missing) deleteValue(former, path);
    if (canonicalText(former[key]) === text) return missing;
    return missing.filter((path) => isComplete(text) && !hasKey(text, path.at(-1) as string));
  }
}

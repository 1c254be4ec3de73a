/**
 * Guesses which new fields stored records lack, from the examples in `initial`. It cannot tell an optional field from a
 * forgotten one, so its findings are only warnings.
 */

import { EACH, isMissing, isRecord, type Path, pathsBelow, type Shape, shapeAt, valuesAt } from './shape.js';

export class RecordCheck {
  readonly #initial: Shape;
  /** The fields that no entry adds, by their paths as JSON. */
  readonly #suspects = new Map<string, Path>();

  constructor(initial: Shape) {
    this.#initial = initial;
  }

  /** `initial` has this field, and the state has not received it. */
  onNewField(path: Path): void {
    for (const field of [path, ...pathsBelow(shapeAt(this.#initial, path) ?? {}, path)])
      if (field.includes(EACH)) this.suspect(field);
    // Any object on the way may be a dictionary of records.
    if (!path.includes(EACH)) for (let at = 1; at < path.length - 1; at++) this.suspect(path.with(at, EACH));
  }

  suspect(path: Path): void {
    this.#suspects.set(JSON.stringify(path), path);
  }

  /** `known` are the fields that the state has received from `initial`. */
  lackingIn(data: object, known: Shape): Path[] {
    return [...this.#suspects.values()].filter((path) =>
      shapeAt(this.#initial, path) === undefined
        ? this.#isMissingInDictionary(data, path, known)
        : isMissing(data, path),
    );
  }

  /** An object is a dictionary if all of its initial entries have the field, and commands have created further records. */
  #isMissingInDictionary(data: object, path: Path, known: Shape): boolean {
    const at = path.indexOf(EACH);
    const [parent, field] = [path.slice(0, at), path.slice(at + 1)];
    const initialEntries = [...(shapeAt(this.#initial, parent)?.inner?.values() ?? [])];
    if (!initialEntries.every((entry) => shapeAt(entry, field) !== undefined)) return false;
    const knownKeys = shapeAt(known, parent)?.inner;
    const [dictionary] = valuesAt(data, parent);
    if (!isRecord(dictionary)) return false;
    return Object.keys(dictionary).some((key) => !knownKeys?.has(key) && isMissing(dictionary[key], field));
  }
}

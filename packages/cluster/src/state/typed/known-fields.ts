/**
 * Which fields of `initial` a state has received, and how they differ from those of this code. A known field that the data
 * lacks was deleted by a command. Entries of the log add and remove fields, and carry their values: see DESIGN.md.
 */

import { deserialize, serialize } from 'node:v8';
import { canonicalText, hasText } from './canonical-text.js';
import type { Initial } from './initial.js';
import {
  deleteValue,
  EACH,
  isMissing,
  isRecord,
  type Path,
  pathsOnlyIn,
  type Shape,
  setShape,
  setValue,
  shapeAt,
  shapeOf,
  valuesAt,
} from './shape.js';

/** With these limits, the changes fit one entry. */
const MAX_ADDED_BYTES = 1024 * 1024;
const MAX_REMOVED_AT_ONCE = 500;

export type AddedField = readonly [path: Path, value: unknown];
/** The data keeps the field unless its value has this text. */
export type RemovedField = readonly [path: Path, text: string | undefined];

type RemovalScope = 'all' | 'unused' | 'recent';

export interface SavedFields {
  /** The text of each top-level field's initial value. Earlier releases read and write only this. */
  readonly texts: ReadonlyMap<string, string>;
  readonly details: Uint8Array | undefined;
}

export class KnownFields {
  /** The nested fields of this code that an entry has yet to add. */
  awaited: readonly Path[] = [];
  /** The known fields that this code does not have. */
  surplus: readonly Path[] = [];
  readonly #initial: Initial;
  readonly #data: object;
  readonly #known: Shape;
  /** Top-level fields with this code's value, until an entry gives all members one. Each is in `#known`. */
  readonly #provisional = new Set<string>();
  #unfillable: readonly Path[] = [];
  /** Kept, since every call of the app asks whether one is due. */
  #removals: Partial<Record<RemovalScope, RemovedField[]>> = {};
  #saved: SavedFields | null = null;

  /** Without `saved`, `data` is a new copy of `initial`. */
  constructor(initial: Initial, data: object, saved?: SavedFields) {
    this.#initial = initial;
    this.#data = data;
    if (saved === undefined) this.#known = initial.copyOfShape([]);
    else if (saved.details === undefined) this.#known = this.#inferFrom(saved.texts);
    else {
      const [known, provisional]: [Shape, string[]] = deserialize(saved.details);
      this.#known = known;
      // They have the values of the build that saved them.
      this.remove(provisional.flatMap((key) => (this.#isUnchanged([key]) ? [this.#asRemoved([key])] : [])));
    }
    this.compareWithCode();
  }

  get hasAdditions(): boolean {
    return this.awaited.length > 0 || this.#provisional.size > 0;
  }

  /** The top-level fields that correct members may lack, or have with other values. */
  get unsettled(): string[] {
    const surplus = this.surplus.flatMap(([key, ...inner]) => (inner.length === 0 ? (key ?? []) : []));
    return [...this.#provisional, ...surplus].sort();
  }

  /** The fields of this code that the data lacks, and that no entry can add. */
  unfillable(): Path[] {
    const candidates = this.awaited.flatMap((path) => path.slice(1, -1).map((_, at) => path.with(at + 1, EACH)));
    const distinct = new Map(candidates.map((path) => [JSON.stringify(path), path]));
    return [...this.#unfillable, ...[...distinct.values()].filter((path) => this.#isMissingInCreatedRecord(path))];
  }

  /** A provisional field that a command has changed needs no entry any more. */
  additions(): AddedField[] {
    for (const key of this.#provisional) if (!this.#isUnchanged([key])) this.#provisional.delete(key);
    this.#saved = null;
    const paths = [...Array.from(this.#provisional, (key) => [key]), ...this.awaited];
    return paths.map((path) => [path, this.#initial.valueAt(path)]);
  }

  /**
   * `unused` leaves out the nested fields that never leave the data, since a rollback would add those again that a command
   * has deleted. `recent` also leaves out the fields from before the last migration.
   */
  removals(scope: RemovalScope = 'all'): RemovedField[] {
    const isInScope = (path: Path): boolean => {
      const { text, index = 0 } = shapeAt(this.#known, path) as Shape;
      return scope === 'all' || (text !== undefined && (scope === 'unused' || index > (this.#known.index ?? 0)));
    };
    this.#removals[scope] ??= this.surplus
      .filter(isInScope)
      .slice(0, MAX_REMOVED_AT_ONCE)
      .map((path) => this.#asRemoved(path));
    return this.#removals[scope];
  }

  /** `index` is that of the entry, and `after` what its proposer had applied. */
  add(fields: readonly AddedField[], index: number, after: number): void {
    for (const [path, value] of fields) {
      // Another member has proposed this field at the same time.
      if ((shapeAt(this.#known, path)?.index ?? 0) > after) continue;
      const isTopLevel = path.length === 1;
      const isSet = isMissing(this.#data, path) || (isTopLevel && this.#isUnchanged(path));
      if (isSet) setValue(this.#data, path, value);
      const text = isSet || isTopLevel ? canonicalText(value) : undefined;
      setShape(this.#known, path, { ...shapeOf(value), text, index });
      if (isTopLevel) this.#provisional.delete(path[0] as string);
    }
  }

  remove(fields: readonly RemovedField[]): void {
    for (const [path, text] of fields) {
      if (this.#provisional.has(path[0] as string)) continue;
      if (this.#hasText(path, text)) deleteValue(this.#data, path);
      setShape(this.#known, path, undefined);
    }
  }

  /** The nested fields that a command has deleted stay known, so that a later release does not add them again. */
  withdraw(fields: readonly RemovedField[]): void {
    for (const field of fields) {
      const [path] = field;
      const shape = shapeAt(this.#known, path);
      if (shape !== undefined && path.length > 1 && isMissing(this.#data, path)) shape.text = undefined;
      else this.remove([field]);
    }
  }

  onNewVersion(index: number): void {
    this.#known.index = index;
  }

  /** To be called after `add` and `remove`. It sets the provisional fields. */
  compareWithCode(): void {
    const unknown = [...pathsOnlyIn(this.#initial.shape, this.#known)];
    const values = unknown.length === 0 ? {} : this.#initial.create();
    const added = unknown.filter((path) => !path.includes(EACH)).map((path) => [path, valuesAt(values, path)]);
    const fitsEntry = serialize(added).length <= MAX_ADDED_BYTES;
    const awaited: Path[] = [];
    const unfillable: Path[] = [];
    for (const path of unknown) {
      if (path.length > 1 && fitsEntry && !path.includes(EACH)) {
        awaited.push(path);
        continue;
      }
      setShape(this.#known, path, this.#initial.copyOfShape(path));
      if (!isMissing(this.#data, path)) continue;
      if (path.length > 1) unfillable.push(path);
      else {
        setValue(this.#data, path, valuesAt(values, path)[0]);
        if (fitsEntry) this.#provisional.add(path[0] as string);
      }
    }
    this.awaited = awaited;
    this.#removals = {};
    this.#unfillable = this.#unfillable.concat(unfillable);
    this.surplus = [...pathsOnlyIn(this.#known, this.#initial.shape)];
    this.#saved = null;
  }

  /** For a state that follows no log: the top-level fields become those of this code. */
  settleAlone(): void {
    this.#provisional.clear();
    this.remove(this.removals());
    this.compareWithCode();
  }

  save(): SavedFields {
    if (this.#saved === null) {
      const texts = new Map<string, string>();
      for (const [key, { text = '' }] of this.#known.inner ?? []) if (key !== EACH) texts.set(key, text);
      this.#saved = { texts, details: serialize([this.#known, [...this.#provisional]]) };
    }
    return this.#saved;
  }

  #inferFrom(texts: SavedFields['texts']): Shape {
    const known: Shape = {};
    for (const [key, text] of texts) {
      const { added, unclear } = this.#initial.compareWithText(key, text, this.#data);
      setShape(known, [key], { ...this.#initial.copyOfShape([key]), text });
      for (const path of added) setShape(known, path, undefined);
      this.#unfillable = this.#unfillable.concat(unclear);
    }
    return known;
  }

  /** An object is a dictionary if all of its initial entries have the field, and commands have created further records. */
  #isMissingInCreatedRecord(path: Path): boolean {
    const at = path.indexOf(EACH);
    const [parent, field] = [path.slice(0, at), path.slice(at + 1)];
    const initialEntries = [...(shapeAt(this.#initial.shape, parent)?.inner?.values() ?? [])];
    if (!initialEntries.every((entry) => shapeAt(entry, field) !== undefined)) return false;
    const knownKeys = shapeAt(this.#known, parent)?.inner;
    const [dictionary] = valuesAt(this.#data, parent);
    if (!isRecord(dictionary)) return false;
    return Object.keys(dictionary).some((key) => !knownKeys?.has(key) && isMissing(dictionary[key], field));
  }

  #asRemoved(path: Path): RemovedField {
    return [path, shapeAt(this.#known, path)?.text];
  }

  #isUnchanged(path: Path): boolean {
    return this.#hasText(...this.#asRemoved(path));
  }

  #hasText(path: Path, text: string | undefined): boolean {
    return text !== undefined && valuesAt(this.#data, path).some((value) => hasText(value, text));
  }
}

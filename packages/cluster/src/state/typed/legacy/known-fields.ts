/**
 * The rules of 0.2.0 for fields, which its stored states, log entries and backups need: `RESHAPE` entries add and remove
 * fields as `initial` changes. A state follows them until its cluster has recorded its paths; see DESIGN.md.
 *
 * A known field is one that the state has received. If the data lacks it, a command has deleted it.
 */

import { deserialize } from 'node:v8';
import { encodeDeepClone } from '../../clone-format.js';
import { copyValue } from '../../values.js';
import { canonicalText, hasText } from './canonical-text.js';
import { defaultedFields } from './defaulted-fields.js';
import type { InitialShape } from './initial-shape.js';
import {
  deleteValue,
  EACH,
  isMissing,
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

type AddedField = readonly [path: Path, value: unknown];
/** The data keeps the field unless its value has this text. */
type RemovedField = readonly [path: Path, text: string | undefined];

/** The request of a `RESHAPE` entry. */
export interface Reshape {
  /** The proposer's applied index. */
  readonly after: number;
  /** The hash of the proposer's fields. */
  readonly shape: string;
  /** The version that is in force from this entry on. */
  readonly version: number;
  readonly added: readonly AddedField[];
  readonly removed: readonly RemovedField[];
}

/**
 * `unused` leaves out the nested fields that never leave the data, since a rollback would add those again that a command
 * has deleted. `recent` also leaves out the fields from before the last migration.
 */
type RemovalScope = 'all' | 'unused' | 'recent';

export interface SavedFields {
  /** The text of each top-level field's initial value. A stored state may have only this. */
  readonly texts: ReadonlyMap<string, string>;
  readonly details: Uint8Array | undefined;
}

export class KnownFields {
  /** The nested fields of this code that an entry has yet to add. */
  awaited: readonly Path[] = [];
  /** The nested fields that the data lacks, and that are too large for an entry. */
  readonly oversized: (readonly string[])[] = [];
  readonly #initial: InitialShape;
  readonly #data: object;
  readonly #known: Shape;
  /** Top-level fields with this code's value, until an entry gives all members one. Each is in `#known`. */
  readonly #provisional = new Set<string>();
  /** Top-level fields that were too large for an entry, so that each member adds them by itself. */
  readonly #selfAdded = new Set<string>();
  /** The provisional fields for which a due migration has its own values; null unless a migration is due. */
  #defaulted: readonly string[] | null = null;
  /** The known fields that this code does not have. */
  #surplus: readonly Path[] = [];
  /** Kept, since every call of the app asks whether one is due. */
  #removals: Partial<Record<RemovalScope, RemovedField[]>> = {};
  #saved: SavedFields | null = null;

  /** Without `saved`, `data` is a new copy of `initial`. */
  constructor(initial: InitialShape, data: object, saved?: SavedFields) {
    this.#initial = initial;
    this.#data = data;
    if (saved === undefined) this.#known = initial.copyAt([]);
    else if (saved.details === undefined) this.#known = this.#inferFrom(saved.texts);
    else {
      const [known, provisional, selfAdded = []]: [Shape, string[], string[]?] = deserialize(saved.details);
      this.#known = known;
      for (const key of selfAdded) if (known.inner?.has(key)) this.#selfAdded.add(key);
      for (const key of provisional) {
        // An unchanged one has the value of the build that saved it.
        if (this.#isUnchanged([key])) this.#remove(this.#asRemoved([key]));
        else if (initial.root.inner?.has(key)) this.#provisional.add(key);
      }
    }
    this.#compareWithCode();
  }

  get hasAdditions(): boolean {
    return this.awaited.length > 0 || this.#provisional.size > 0;
  }

  /**
   * The top-level fields that this member has, and that the log has not added. A provisional field that a command has
   * changed makes the members differ for good. So it does not count, unless a migration is due, which may replace it.
   */
  get unlogged(): string[] {
    const isChanged = (key: string): boolean =>
      !this.#isUnchanged([key]) && hasText(this.#initial.valueAt([key]), shapeAt(this.#known, [key])?.text);
    return [...[...this.#provisional].filter((key) => this.#defaulted !== null || !isChanged(key)), ...this.#selfAdded];
  }

  /** `migrate` runs the steps that are due, if any. Returns the fields that they must find undefined. */
  expectMigration(migrate: ((data: object) => void) | null): Record<string, undefined> {
    this.#defaulted = migrate && defaultedFields(this.#data, this.#provisional, migrate);
    return Object.fromEntries((this.#defaulted ?? []).map((key) => [key, undefined]));
  }

  /** A provisional field that a command has changed needs no entry any more. */
  additions(): AddedField[] {
    for (const key of this.#provisional) if (!this.#isUnchanged([key])) this.#provisional.delete(key);
    this.#saved = null;
    const topLevel = Array.from(
      this.#provisional,
      (key): AddedField => [[key], this.#defaulted?.includes(key) ? undefined : this.#initial.valueAt([key])],
    );
    return [...topLevel, ...this.awaited.map((path): AddedField => [path, this.#initial.valueAt(path)])];
  }

  removals(scope: RemovalScope): RemovedField[] {
    const isInScope = (path: Path): boolean => {
      const { text, index = 0 } = shapeAt(this.#known, path) as Shape;
      return scope === 'all' || (text !== undefined && (scope === 'unused' || index > (this.#known.index ?? 0)));
    };
    this.#removals[scope] ??= this.#surplus
      .filter(isInScope)
      .slice(0, MAX_REMOVED_AT_ONCE)
      .map((path) => this.#asRemoved(path));
    return this.#removals[scope];
  }

  /** `from` is the version whose shape the data has. `migrate` sees nested objects as that version left them. */
  reshape({ after, version, added, removed }: Reshape, index: number, from: number, migrate: () => void): void {
    for (const field of added) if (field[0].length === 1) this.#add(field, index, after);
    migrate();
    for (const field of added) if (field[0].length > 1) this.#add(field, index, after);
    for (const field of removed) {
      if (version > from) this.#remove(field);
      else this.#withdraw(field);
    }
    if (version > from) this.#known.index = index;
    this.#compareWithCode();
  }

  /** This member may have restarted with later code than that of the `recorded` top-level fields. */
  removeUnlogged(recorded: { has(key: string): boolean }): void {
    for (const key of this.#provisional)
      if (!recorded.has(key) && this.#isUnchanged([key])) deleteValue(this.#data, [key]);
    for (const key of this.#selfAdded) if (!recorded.has(key)) deleteValue(this.#data, [key]);
  }

  save(): SavedFields {
    if (this.#saved === null) {
      const texts = new Map<string, string>();
      for (const [key, { text = '' }] of this.#known.inner ?? []) if (key !== EACH) texts.set(key, text);
      this.#saved = { texts, details: encodeDeepClone([this.#known, [...this.#provisional], [...this.#selfAdded]]) };
    }
    return this.#saved;
  }

  /** `index` is that of the entry, and `after` what its proposer had applied. */
  #add([path, value]: AddedField, index: number, after: number): void {
    // Another member has proposed this field at the same time.
    if ((shapeAt(this.#known, path)?.index ?? 0) > after) return;
    const isTopLevel = path.length === 1;
    const isSet = isMissing(this.#data, path) || (isTopLevel && this.#isUnchanged(path));
    if (isSet) setValue(this.#data, path, value);
    const text = isSet || isTopLevel ? canonicalText(value) : undefined;
    setShape(this.#known, path, { ...shapeOf(value), text, index });
    if (isTopLevel) this.#provisional.delete(path[0] as string);
  }

  #remove([path, text]: RemovedField): void {
    if (this.#provisional.has(path[0] as string)) return;
    if (this.#hasText(path, text)) deleteValue(this.#data, path);
    setShape(this.#known, path, undefined);
  }

  /** A nested field that a command has deleted stays known, so that a later release does not add it again. */
  #withdraw(field: RemovedField): void {
    const [path] = field;
    const shape = shapeAt(this.#known, path);
    if (shape !== undefined && path.length > 1 && isMissing(this.#data, path)) shape.text = undefined;
    else this.#remove(field);
  }

  /** Sets the provisional fields. No entry adds a field to the items of a collection. */
  #compareWithCode(): void {
    const unknown = [...pathsOnlyIn(this.#initial.root, this.#known)].filter((path) => !path.includes(EACH));
    const added = unknown.map((path): AddedField => [path, this.#initial.valueAt(path)]);
    // The size decides what every member does, so it is measured as 0.2.0 measures it.
    const fitsEntry = encodeDeepClone(added.map(([path, value]) => [path, [value]])).length <= MAX_ADDED_BYTES;
    const awaited: Path[] = [];
    for (const field of copyValue(added)) {
      if (field[0].length > 1 && fitsEntry) awaited.push(field[0]);
      else this.#addWithoutEntry(field, fitsEntry);
    }
    this.awaited = awaited;
    this.#removals = {};
    this.#surplus = [...pathsOnlyIn(this.#known, this.#initial.root)];
    this.#saved = null;
  }

  #inferFrom(texts: SavedFields['texts']): Shape {
    const known: Shape = {};
    for (const [key, text] of texts) {
      setShape(known, [key], { ...this.#initial.copyAt([key]), text });
      for (const path of this.#initial.addedSince(key, text, this.#data)) setShape(known, path, undefined);
    }
    return known;
  }

  #addWithoutEntry([path, value]: AddedField, isProvisional: boolean): void {
    setShape(this.#known, path, this.#initial.copyAt(path));
    if (!isMissing(this.#data, path)) return;
    if (path.length > 1) this.oversized.push(path as readonly string[]);
    else {
      setValue(this.#data, path, value);
      (isProvisional ? this.#provisional : this.#selfAdded).add(path[0] as string);
    }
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

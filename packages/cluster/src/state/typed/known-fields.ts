/**
 * Which fields of `initial` a state has received, and how they differ from those of this code. A known field that the data
 * lacks was deleted by a command. Entries of the log add and remove fields, and carry their values: see DESIGN.md.
 */

import { deserialize } from 'node:v8';
import { encodeClone } from '../clone-format.js';
import { canonicalText, hasText } from './canonical-text.js';
import type { Initial } from './initial.js';
import { RecordCheck } from './record-check.js';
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

export type AddedField = readonly [path: Path, value: unknown];
/** The data keeps the field unless its value has this text. */
export type RemovedField = readonly [path: Path, text: string | undefined];

export interface FieldChange {
  readonly kind: 'added' | 'removed';
  readonly path: Path;
}

type RemovalScope = 'all' | 'unused' | 'recent';

export interface SavedFields {
  /** The text of each top-level field's initial value. A stored state may have only this. */
  readonly texts: ReadonlyMap<string, string>;
  readonly details: Uint8Array | undefined;
}

export class KnownFields {
  /** The nested fields of this code that an entry has yet to add. */
  awaited: readonly Path[] = [];
  /** The known fields that this code does not have. */
  surplus: readonly Path[] = [];
  /** The nested fields that the data lacks, and that are too large for an entry. */
  readonly oversized: Path[] = [];
  /** Top-level fields with this code's value, until an entry gives all members one. Each is in `#known`. */
  readonly provisional = new Set<string>();
  readonly #records: RecordCheck;
  readonly #initial: Initial;
  readonly #data: object;
  readonly #known: Shape;
  /** Top-level fields that were too large for an entry, until all members have added them by themselves. */
  readonly #selfAdded = new Set<string>();
  #changes: FieldChange[] = [];
  /** Kept, since every call of the app asks whether one is due. */
  #removals: Partial<Record<RemovalScope, RemovedField[]>> = {};
  #saved: SavedFields | null = null;

  /** Without `saved`, `data` is a new copy of `initial`. */
  constructor(initial: Initial, data: object, saved?: SavedFields) {
    this.#initial = initial;
    this.#data = data;
    this.#records = new RecordCheck(initial.shape);
    if (saved === undefined) this.#known = initial.copyOfShape([]);
    else if (saved.details === undefined) this.#known = this.#inferFrom(saved.texts);
    else {
      const [known, provisional, selfAdded = []]: [Shape, string[], string[]?] = deserialize(saved.details);
      this.#known = known;
      for (const key of selfAdded) if (known.inner?.has(key)) this.#selfAdded.add(key);
      for (const key of provisional) {
        // An unchanged one has the value of the build that saved it.
        if (this.#isUnchanged([key])) this.remove([this.#asRemoved([key])]);
        else if (initial.shape.inner?.has(key)) this.provisional.add(key);
      }
      this.#changes = [];
    }
    this.compareWithCode();
  }

  get hasAdditions(): boolean {
    return this.awaited.length > 0 || this.provisional.size > 0;
  }

  /** The top-level fields that this code does not have. */
  get dropped(): string[] {
    return this.surplus.flatMap(([key, ...inner]) => (inner.length === 0 ? (key ?? []) : []));
  }

  /**
   * The top-level fields that this member has, and that the log has not added. A provisional field that a command has
   * changed makes the members differ for good. So it does not count, unless a migration that is due uses it.
   */
  unlogged(usedByMigration: ReadonlySet<string>): string[] {
    const isChanged = (key: string): boolean =>
      !this.#isUnchanged([key]) && hasText(this.#initial.valueAt([key]), shapeAt(this.#known, [key])?.text);
    return [...[...this.provisional].filter((key) => usedByMigration.has(key) || !isChanged(key)), ...this.#selfAdded];
  }

  /** The changes of the data since the last call. */
  takeChanges(): FieldChange[] {
    return this.#changes.splice(0);
  }

  /** A provisional field that a command has changed needs no entry any more. */
  additions(): AddedField[] {
    for (const key of this.provisional) {
      if (this.#isUnchanged([key])) continue;
      this.provisional.delete(key);
      this.#changes.push({ kind: 'added', path: [key] });
    }
    this.#saved = null;
    const paths = [...Array.from(this.provisional, (key) => [key]), ...this.awaited];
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
      if (isSet) {
        setValue(this.#data, path, value);
        this.#changes.push({ kind: 'added', path });
      }
      const text = isSet || isTopLevel ? canonicalText(value) : undefined;
      setShape(this.#known, path, { ...shapeOf(value), text, index });
      if (isTopLevel) this.provisional.delete(path[0] as string);
    }
  }

  remove(fields: readonly RemovedField[]): void {
    for (const [path, text] of fields) {
      if (this.provisional.has(path[0] as string)) continue;
      if (this.#hasText(path, text)) {
        deleteValue(this.#data, path);
        this.#changes.push({ kind: 'removed', path });
      }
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

  /** All members run code with these fields, so each has added the large ones. */
  onDeployed(): void {
    for (const key of this.#selfAdded) {
      if (!this.#initial.shape.inner?.has(key)) continue;
      this.#selfAdded.delete(key);
      this.#saved = null;
    }
  }

  /** The new fields of this code that `data` seems to need. `data` is the state, or the result of a trial. */
  lackingIn(data: object): Path[] {
    return this.#records.lackingIn(data, this.#known);
  }

  /** To be called after `add` and `remove`. It sets the provisional fields. */
  compareWithCode(): void {
    const unknown = [...pathsOnlyIn(this.#initial.shape, this.#known)];
    const values = unknown.length === 0 ? {} : this.#initial.create();
    const added = unknown.filter((path) => !path.includes(EACH)).map((path) => [path, valuesAt(values, path)]);
    const fitsEntry = encodeClone(added).length <= MAX_ADDED_BYTES;
    const awaited: Path[] = [];
    for (const path of unknown) {
      this.#records.onNewField(path);
      if (path.includes(EACH)) {
        // A field that stored records lack stays unknown, so that the next start warns of it too.
        if (!isMissing(this.#data, path)) setShape(this.#known, path, this.#initial.copyOfShape(path));
      } else if (path.length > 1 && fitsEntry) awaited.push(path);
      else this.#addWithoutEntry(path, valuesAt(values, path)[0], fitsEntry);
    }
    this.awaited = awaited;
    this.#removals = {};
    this.surplus = [...pathsOnlyIn(this.#known, this.#initial.shape)];
    this.#saved = null;
  }

  /** For a state that follows no log: the top-level fields become those of this code. */
  settleAlone(): void {
    this.provisional.clear();
    this.remove(this.removals());
    this.compareWithCode();
  }

  save(): SavedFields {
    if (this.#saved === null) {
      const texts = new Map<string, string>();
      for (const [key, { text = '' }] of this.#known.inner ?? []) if (key !== EACH) texts.set(key, text);
      this.#saved = { texts, details: encodeClone([this.#known, [...this.provisional], [...this.#selfAdded]]) };
    }
    return this.#saved;
  }

  #inferFrom(texts: SavedFields['texts']): Shape {
    const known: Shape = {};
    for (const [key, text] of texts) {
      const { added, unclear } = this.#initial.compareWithText(key, text, this.#data);
      setShape(known, [key], { ...this.#initial.copyOfShape([key]), text });
      for (const path of added) setShape(known, path, undefined);
      for (const path of unclear) this.#records.suspect(path);
    }
    return known;
  }

  #addWithoutEntry(path: Path, value: unknown, isProvisional: boolean): void {
    setShape(this.#known, path, this.#initial.copyOfShape(path));
    if (!isMissing(this.#data, path)) return;
    if (path.length > 1) {
      this.oversized.push(path);
      this.#records.suspect(path);
      return;
    }
    setValue(this.#data, path, value);
    (isProvisional ? this.provisional : this.#selfAdded).add(path[0] as string);
    if (!isProvisional) this.#changes.push({ kind: 'added', path });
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

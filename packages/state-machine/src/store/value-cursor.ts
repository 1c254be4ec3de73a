/** Reads records whose values may be in value files. Values that are near each other in a file take one read. */
import type { StoreCursor, StoreRecord } from '@understudy/store';
import { decodePointer, type Place } from './pointer.js';
import { nextRecords } from './store-calls.js';
import type { ValueFiles } from './value-files.js';

/** No more is read for one call, unless a single value is longer. Each call has a fixed cost, so a copy of the state takes more. */
const STEP_BYTES = 256 * 1024;
export const SNAPSHOT_STEP_BYTES = 1024 * 1024;
/** Reading past so many unused bytes costs less than another read. */
const MAX_GAP_BYTES = 64 * 1024;
const NO_BYTES = new Uint8Array(0);
const NO_RECORDS: readonly StoreRecord[] = [];

export class ValueCursor implements StoreCursor {
  // Records as the ordered store has them; those before `#taken` were returned.
  #stored = NO_RECORDS;
  #taken = 0;

  constructor(
    private readonly ordered: StoreCursor,
    private readonly files: ValueFiles,
    /** Only the records of such keys may be pointers. */
    private readonly prefix: number,
    /** Returns the records to pass on, or rejects. */
    private readonly verify: (records: readonly StoreRecord[]) => Promise<readonly StoreRecord[]>,
    private readonly options: { readonly stepBytes?: number; readonly onClose?: () => void },
  ) {}

  next(maxRecords: number, done: (error: Error | null, records: readonly StoreRecord[]) => void): void {
    this.#next(maxRecords).then(
      (records) => done(null, records),
      (error: Error) => done(error, NO_RECORDS),
    );
  }

  close(): void {
    this.ordered.close();
    this.options.onClose?.();
  }

  async #next(maxRecords: number): Promise<readonly StoreRecord[]> {
    if (this.#taken === this.#stored.length) {
      this.#stored = await nextRecords(this.ordered, maxRecords);
      this.#taken = 0;
    }
    const records = await readValues(
      this.files,
      this.prefix,
      this.#stored.slice(this.#taken, this.#taken + maxRecords),
      this.options.stepBytes,
    );
    this.#taken += records.length;
    return this.verify(records);
  }
}

interface Span {
  readonly file: number;
  readonly at: number;
  length: number;
  readonly parts: { readonly place: Place; readonly record: { value: Uint8Array } }[];
}

/** The first of these records, at least one, with their values. A pointer that leads nowhere gives an empty value. */
export async function readValues(
  files: ValueFiles,
  prefix: number,
  stored: readonly StoreRecord[],
  stepBytes = STEP_BYTES,
): Promise<readonly StoreRecord[]> {
  const records: StoreRecord[] = [];
  const spans: Span[] = [];
  for (let bytes = 0; records.length < stored.length && bytes < stepBytes;) {
    const { key, value } = stored[records.length] as StoreRecord;
    const place = key[0] === prefix ? decodePointer(value) : null;
    const record = { key, value: place === null ? value : NO_BYTES };
    if (place !== null && files.has(place)) bytes += include(spans, place, record);
    records.push(record);
  }
  // One after the other: the writes of the log need the same threads.
  for (const span of spans) fill(span, await files.read(span));
  return records;
}

/** A value that was not read whole stays empty. */
function fill(span: Span, { buffer, byteOffset, length: readBytes }: Uint8Array): void {
  for (const { place, record } of span.parts) {
    const from = place.at - span.at;
    if (from + place.length <= readBytes) record.value = new Uint8Array(buffer, byteOffset + from, place.length);
  }
}

/** Returns how many more bytes are to be read. */
function include(spans: Span[], place: Place, record: StoreRecord): number {
  let span = spans.at(-1);
  const gap = span?.file === place.file ? place.at - span.at - span.length : -1;
  if (span === undefined || gap < 0 || gap > MAX_GAP_BYTES) {
    span = { file: place.file, at: place.at, length: 0, parts: [] };
    spans.push(span);
  }
  const more = place.at + place.length - span.at - span.length;
  span.length += more;
  span.parts.push({ place, record });
  return more;
}

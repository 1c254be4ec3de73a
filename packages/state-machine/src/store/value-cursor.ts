/** Reads records whose values may be in value files. Values that are near each other in a file take one read. */
import type { StoreCursor, StoreRecord } from '@understudy/store';
import { type Place, placeOf } from './pointer.js';
import { nextRecords } from './store-calls.js';
import type { ValueFiles } from './value-files.js';

/** No more is read for one call, unless a single value is longer. Each call has a fixed cost, so a copy of the state takes more. */
const STEP_BYTES = 256 * 1024;
export const SNAPSHOT_STEP_BYTES = 1024 * 1024;
/** Reading past so many unused bytes costs less than another read. */
const MAX_GAP_BYTES = 64 * 1024;
const NO_BYTES = new Uint8Array(0);
const NO_RECORDS: readonly StoreRecord[] = [];

interface Steps {
  readonly stepBytes?: number;
  /** Supplies the memory for the values of a step. Default: each read takes new memory. */
  readonly allocate?: ((bytes: number) => Uint8Array) | undefined;
}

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
    private readonly options: Steps & { readonly onClose?: () => void },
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
      this.options,
    );
    this.#taken += records.length;
    return this.verify(records);
  }
}

/** The bytes of one read. They have the values of the records from the end of the span before it up to `end`. */
interface Span {
  readonly file: number;
  readonly at: number;
  length: number;
  end: number;
}

/** The first of these records, at least one, with their values. A pointer that leads nowhere gives an empty value. */
export async function readValues(
  files: ValueFiles,
  prefix: number,
  stored: readonly StoreRecord[],
  { stepBytes = STEP_BYTES, allocate }: Steps = {},
): Promise<readonly StoreRecord[]> {
  const records: StoreRecord[] = [];
  const spans: Span[] = [];
  let bytes = 0;
  while (records.length < stored.length && bytes < stepBytes) {
    const record = stored[records.length] as StoreRecord;
    const place = placeOf(record, prefix);
    const leadsNowhere = place !== null && !files.has(place);
    records.push(leadsNowhere ? { key: record.key, value: NO_BYTES } : record);
    if (place !== null && !leadsNowhere) bytes += include(spans, place, records.length);
  }
  let memory = allocate?.(bytes);
  let from = 0;
  // One after the other: the writes of the log need the same threads.
  for (const span of spans) {
    fill(records, from, prefix, span, await files.read(span, memory));
    memory = memory?.subarray(span.length);
    from = span.end;
  }
  return records;
}

/** Replaces the pointers into a span with their values. A value that was not read whole is empty. */
function fill(records: StoreRecord[], from: number, prefix: number, span: Span, bytes: Uint8Array): void {
  const { buffer, byteOffset, length } = bytes;
  for (let position = from; position < span.end; position++) {
    const record = records[position] as StoreRecord;
    // Decoding it again costs less than keeping an object for each record during the read.
    const place = placeOf(record, prefix);
    if (place === null) continue;
    const at = place.at - span.at;
    const value = at + place.length <= length ? new Uint8Array(buffer, byteOffset + at, place.length) : NO_BYTES;
    records[position] = { key: record.key, value };
  }
}

/** Returns how many more bytes are to be read. */
function include(spans: Span[], place: Place, end: number): number {
  let span = spans[spans.length - 1];
  const gap = span?.file === place.file ? place.at - span.at - span.length : -1;
  if (span === undefined || gap < 0 || gap > MAX_GAP_BYTES) {
    span = { file: place.file, at: place.at, length: 0, end };
    spans.push(span);
  }
  const more = place.at + place.length - span.at - span.length;
  span.length += more;
  span.end = end;
  return more;
}

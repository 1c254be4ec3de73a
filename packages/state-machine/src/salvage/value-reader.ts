/** Reads the value files of a damaged state, which may be missing or truncated. It never writes. */
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Disk } from '@understudy/store';
import type { Place } from '../store/pointer.js';
import { fileName } from '../store/value-files.js';

/** Values are mostly in the order of their keys. */
const READ_AHEAD_BYTES = 256 * 1024;
/** No record is longer, but a damaged pointer may have any length. */
const MAX_RECORD_BYTES = 256 * 1024 * 1024;
const NO_BYTES = new Uint8Array(0);

export class ValueReader {
  #last: { readonly place: Place; readonly bytes: Uint8Array } | null = null;

  constructor(
    private readonly disk: Disk,
    private readonly folder: string,
  ) {}

  /** Returns a copy. It has fewer bytes, or none, if the place cannot be read. */
  async read(place: Place): Promise<Uint8Array> {
    if (place.length > MAX_RECORD_BYTES) return NO_BYTES;
    let span = this.#last;
    if (span === null || !contains(span.place, place)) {
      const ahead = { ...place, length: Math.max(place.length, READ_AHEAD_BYTES) };
      span = { place: ahead, bytes: await this.#readFile(ahead) };
      this.#last = span;
    }
    const from = place.at - span.place.at;
    // A bad sector elsewhere in the span may have cut it short.
    if (from + place.length > span.bytes.length) return this.#readFile(place);
    return Buffer.from(span.bytes.subarray(from, from + place.length));
  }

  async #readFile({ file, at, length }: Place): Promise<Uint8Array> {
    try {
      const log = await this.disk.openLog(join(this.folder, fileName(file)), { readOnly: true });
      return (await promisify(log.read)(at, length).finally(promisify(log.close))) ?? NO_BYTES;
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === 'ENOENT' || code === 'EIO') return NO_BYTES;
      throw error;
    }
  }
}

function contains(outer: Place, inner: Place): boolean {
  return outer.file === inner.file && outer.at <= inner.at && inner.at + inner.length <= outer.at + outer.length;
}

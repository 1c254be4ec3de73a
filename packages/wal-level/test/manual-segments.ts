/** Segments without content, whose calls end when the test says so. */
import type { Done } from '@understudy/store';
import type { SegmentDevice } from '../src/segments/segment-device.js';

export class ManualSegments implements SegmentDevice {
  /** Every call so far, such as `make 2 of 200`. */
  readonly calls: string[] = [];
  readonly #running = new Map<string, Done>();

  /** Ends a running call. */
  end(call: string, error: Error | null = null): void {
    const done = this.#running.get(call);
    if (done === undefined) throw new Error(`"${call}" is not among those that run: ${[...this.#running.keys()]}`);
    this.#running.delete(call);
    done(error);
  }

  nameOf(segment: number): string {
    return `segment ${segment}`;
  }

  write(segment: number, _position: number, _bytes: Uint8Array, done: Done): void {
    this.#begin(`write ${segment}`, done);
  }

  readSync(): never {
    throw new Error('nothing can be read');
  }

  read(): never {
    return this.readSync();
  }

  make(segment: number, bytes: number, done: Done): void {
    this.#begin(`make ${segment} of ${bytes}`, done);
  }

  remove(segment: number, done: Done): void {
    this.#begin(`remove ${segment}`, done);
  }

  close(done: Done): void {
    this.#begin('close', done);
  }

  #begin(call: string, done: Done): void {
    this.calls.push(call);
    this.#running.set(call, done);
  }
}

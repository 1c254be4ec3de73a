/**
 * The object store as one machine sees it: requests take time, and may fail before or after their effect. A request that
 * was sent takes effect even if its sender has crashed or given up.
 */
import { setTimeout } from 'node:timers/promises';
import { BackupError, type ObjectStore, type StoredObject } from '@understudy/backup';
import type { Random } from '../random.js';
import type { VirtualClock } from '../virtual-clock.js';
import { BACKUP_URL, type Bucket, contentOf } from './bucket.js';

export type LinkFault = 'store-outage' | 'flaky-store' | 'lost-acknowledgements' | 'slow-store' | 'late-puts';

/** The share of requests that each fault hits. */
const SHARES: Readonly<Record<LinkFault, number>> = {
  'store-outage': 1,
  'flaky-store': 0.2,
  'lost-acknowledgements': 0.5,
  'slow-store': 0.3,
  'late-puts': 0.5,
};
/** The longest delays in one direction. */
export const DELAY_MS = { usual: 10, slow: 1_500, late: 15_000 };

export class StoreLink implements ObjectStore {
  readonly url = BACKUP_URL;
  readonly faults = new Set<LinkFault>();

  constructor(
    /** A local directory while the mount is missing. */
    public bucket: Bucket,
    private readonly clock: VirtualClock,
    private readonly random: Random,
    private readonly tell: (line: string) => void,
  ) {}

  create(): Promise<void> {
    return this.request((bucket) => bucket.create());
  }

  async put(name: string, chunks: AsyncIterable<Uint8Array>, signal?: AbortSignal): Promise<void> {
    const content = await contentOf(chunks);
    const write = async (bucket: Bucket): Promise<void> => {
      bucket.write(name, content);
      this.tell(`put ${name}`);
    };
    if (!this.hits('late-puts')) return this.change(write, signal);
    await this.request(async () => void this.send(write, this.random.below(DELAY_MS.late)), signal);
    throw new BackupError('unavailable', `the upload of ${name} timed out`);
  }

  async *get(name: string, signal?: AbortSignal): AsyncGenerator<Uint8Array> {
    yield await this.request(async (bucket) => bucket.read(name), signal);
  }

  list(folder: string, after: string, signal?: AbortSignal): Promise<StoredObject[]> {
    return this.request((bucket) => bucket.list(folder, after), signal);
  }

  folders(signal?: AbortSignal): Promise<string[]> {
    return this.request((bucket) => bucket.folders(), signal);
  }

  delete(name: string, signal?: AbortSignal): Promise<void> {
    return this.change((bucket) => bucket.delete(name).then(() => this.tell(`deleted ${name}`)), signal);
  }

  async sweep(): Promise<void> {}

  close(): void {}

  private async change(effect: (bucket: Bucket) => Promise<void>, signal?: AbortSignal): Promise<void> {
    await this.request(effect, signal);
    if (this.hits('lost-acknowledgements')) throw new BackupError('unavailable', 'the connection was reset');
  }

  private async request<T>(effect: (bucket: Bucket) => Promise<T>, signal?: AbortSignal): Promise<T> {
    signal?.throwIfAborted();
    const delayMs = this.random.integer(1, this.hits('slow-store') ? DELAY_MS.slow : DELAY_MS.usual);
    const answer = this.hits('store-outage') || this.hits('flaky-store') ? null : this.send(effect, delayMs);
    // The timer belongs to the calling process, so one that has crashed gets no answer.
    await setTimeout(2 * delayMs, undefined, { signal });
    if (answer === null) throw new BackupError('unavailable', 'the store is unreachable');
    return answer;
  }

  private send<T>(effect: (bucket: Bucket) => Promise<T>, delayMs: number): Promise<T> {
    const { bucket } = this;
    const answer = new Promise<T>((resolve) => this.clock.after(delayMs, () => resolve(effect(bucket))));
    answer.catch(() => undefined);
    return answer;
  }

  private hits(fault: LinkFault): boolean {
    return this.faults.has(fault) && this.random.chance(SHARES[fault]);
  }
}

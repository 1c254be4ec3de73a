/** A log on memory that notes what it asks of its store and its high-water device, and whose devices can fail. */
import type { Done } from '@understudy/store';
import { type Dispatch, StepQueue } from '@understudy/store/testing';
import {
  type HighWaterDevice,
  type LoadOptions,
  type LogOptions,
  type LogStore,
  loadLog,
  resolveLogOptions,
  StoreLog,
} from '../src/index.js';
import { MemoryHighWater } from '../src/testing/index.js';
import { MEMBER, MemoryDisk, SYSTEM_BOOT } from './memory-log.js';

export type Call = 'batch' | 'high-water' | 'synced high-water' | 'close high-water' | 'close store';

export function loadOptionsOf(options: LogOptions = {}): LoadOptions {
  const identity = { identityFile: null, expected: MEMBER, newDirectoryId: '0f'.repeat(16) };
  return { log: resolveLogOptions(options), name: 'log', systemBootId: SYSTEM_BOOT, ...identity };
}

export class WatchedDevices {
  readonly calls: Call[] = [];
  /** These calls end with an error. */
  readonly faults = new Map<Call, Error>();
  readonly store: LogStore;
  readonly highWater: HighWaterDevice;
  /** The background sync of the high-water record fails. */
  failInBackground: (error: Error) => void = () => {};

  constructor(dispatch: Dispatch, disk = new MemoryDisk()) {
    const store = disk.open(dispatch);
    const device = new MemoryHighWater(disk.highWater, dispatch);
    const noted = (call: Call, done: Done): Done => {
      this.calls.push(call);
      return (error) => done(this.faults.get(call) ?? error);
    };
    this.store = {
      getSync: (key) => store.getSync(key),
      cursor: (range) => store.cursor(range),
      clear: (range, done) => store.clear(range, done),
      batch: (writes, options, done) => store.batch(writes, options, noted('batch', done)),
      close: (done) => store.close(noted('close store', done)),
    };
    this.highWater = {
      initial: device.initial,
      write: (slot, bytes, durable, done) =>
        device.write(slot, bytes, durable, noted(durable ? 'synced high-water' : 'high-water', done)),
      onFailure: (listener) => {
        this.failInBackground = listener;
      },
      close: (done) => device.close(noted('close high-water', done)),
    };
  }
}

/** A new, open log. The calls of its start are not noted. */
export function watchedLog(options: LogOptions = {}) {
  const queue = new StepQueue();
  const devices = new WatchedDevices(queue.dispatch);
  const { store, highWater, calls } = devices;
  const scheduler = { now: () => 0, defer: queue.dispatch, after: () => () => {} };
  const syncedBytes: number[] = [];
  const onSync = (_ms: number, bytes: number) => syncedBytes.push(bytes);
  const loadOptions = loadOptionsOf(options);
  let log: StoreLog | undefined;
  loadLog(devices, loadOptions, (error, loaded) => {
    if (loaded === null) throw error;
    log = new StoreLog({ store, highWater, scheduler, onSync }, loadOptions, loaded);
  });
  queue.drain();
  if (log === undefined) throw new Error('the log did not open');
  calls.length = 0;
  const outcomes: (Error | null)[] = [];
  const note: Done = (error) => outcomes.push(error);
  /** Takes steps until the call was made, but has not ended. */
  const runUntil = (call: Call): void => {
    while (!calls.includes(call)) if (!queue.step()) throw new Error(`no ${call}`);
  };
  return { log, queue, devices, calls, syncedBytes, outcomes, note, runUntil };
}

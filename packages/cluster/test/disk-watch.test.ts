import { type Disk, systemDisk } from '@understudy/store';
import { MemoryDisk } from '@understudy/store/testing';
import { expect, it } from 'vitest';
import { DiskProbe } from '../src/member/health/disk-probe.js';
import { DiskWatch } from '../src/member/health/disk-watch.js';

const LIMIT_MS = 5000;
const STEP_MS = 200;

/** A folder on a disk that takes `writeMs` for each write. A busy writer begins the next one at once. */
class Folder {
  writeMs = 0;
  busy = false;
  probes = 0;
  #ended = 0;
  #writingMs = 0;
  #probing: { ms: number; end: () => void } | null = null;
  readonly probe;

  constructor(folder: string) {
    const run = async (write: boolean): Promise<void> => {
      if (!write) return;
      this.probes += 1;
      await new Promise<void>((end) => {
        this.#probing = { ms: 0, end };
      });
    };
    this.probe = { folder, fault: null, run, close: () => undefined };
  }

  readonly isWriting = (): boolean => this.busy;
  readonly progress = (): number => this.#ended;

  step(): void {
    if (this.busy) this.#writingMs += STEP_MS;
    if (this.busy && this.#writingMs >= this.writeMs) [this.#ended, this.#writingMs] = [this.#ended + 1, 0];
    if (this.#probing !== null) this.#probing.ms += STEP_MS;
    if (this.#probing !== null && this.#probing.ms >= this.writeMs) this.#probing.end();
  }
}

function watched() {
  const [log, state] = [new Folder('log'), new Folder('state')];
  const watch = new DiskWatch(log, state, LIMIT_MS);
  /** The folders that were found to hang, in this time. */
  const run = async (ms: number): Promise<string[]> => {
    const found = new Set<string>();
    for (let passed = 0; passed < ms; passed += STEP_MS) {
      for (const folder of [log, state]) folder.step();
      await new Promise((resolve) => setImmediate(resolve));
      watch.elapse(STEP_MS);
      if (watch.finding !== null) found.add(watch.finding.folder);
    }
    return [...found];
  };
  return { log, state, watch, run };
}

it.each([
  ['log', false, 8000],
  ['log', true, 6000],
  ['state', false, 8000],
  ['state', true, 13_000],
] as const)(
  'a hung disk of the %s is detected, and so is its recovery (under load: %s)',
  async (name, busy, withinMs) => {
    const { watch, run, ...folders } = watched();
    folders.log.busy = busy;
    expect(await run(10_000)).toEqual([]);
    folders[name].writeMs = Number.POSITIVE_INFINITY;
    expect(await run(withinMs)).toEqual([name]);
    await run(60_000);
    expect(watch.finding).toEqual({ fault: 'disk-stalled', folder: name });
    folders[name].writeMs = 0;
    await run(1000);
    expect(watch.finding).toBeNull();
  },
);

it('a slow disk that is always busy does not count as hung', async () => {
  const { log, state, run } = watched();
  Object.assign(log, { busy: true, writeMs: 4000 });
  Object.assign(state, { busy: true, writeMs: 9000 });
  expect(await run(120_000)).toEqual([]);
});

it('a log that is written needs no probe', async () => {
  const { log, state, run } = watched();
  log.busy = true;
  await run(20_000);
  expect(log.probes).toBe(0);
  expect(state.probes).toBeGreaterThan(5);
});

it('a probe leaves no file', async () => {
  const disk = new MemoryDisk();
  await disk.makeFolder('/state');
  const probe = new DiskProbe(disk, '/state');
  await probe.run(true);
  expect([probe.fault, await disk.list('/state')]).toEqual([null, []]);
});

it.each([
  ['ENOSPC', 'disk-full'],
  ['EROFS', 'disk-failed'],
  ['EMFILE', null],
])('a probe that fails with %s finds the fault %s', async (code, fault) => {
  const write = () => Promise.reject(Object.assign(new Error(code), { code }));
  const disk: Disk = { ...systemDisk, write, remove: async () => undefined, freeBytes: async () => 1e9 };
  const probe = new DiskProbe(disk, '/state');
  await probe.run(true);
  expect(probe.fault).toBe(fault);
});

it('a disk that others have filled counts as full until twice the minimum is free', async () => {
  let free = 0;
  const probe = new DiskProbe({ ...systemDisk, freeBytes: async () => free }, '/state');
  const found = [];
  for (const mebibytes of [1.5, 0.5, 1.5, 3]) {
    free = mebibytes * 2 ** 20;
    await probe.run(false);
    found.push(probe.fault);
  }
  expect(found).toEqual([null, 'disk-full', 'disk-full', null]);
});

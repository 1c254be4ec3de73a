/** The ballast, on a disk in memory that can be full. */
import { MemoryDisk } from '@understudy/store/testing';
import { afterEach, expect, test, vi } from 'vitest';
import { Ballast, DiskFullError, explainDiskFull } from '../src/index.js';

const logger = { debug() {}, info() {}, warn() {}, error() {} };

afterEach(() => void vi.useRealTimers());

test('a full disk releases the ballast, which is made again once there is room for two', async () => {
  vi.useFakeTimers();
  const disk = new MemoryDisk();
  disk.files.capacityBytes = 300;
  const first = new Ballast('/data', 100, logger, disk);
  await first.keep();
  await disk.allocate('/other', 200);
  const full = await disk.allocate('/data/log', 50).catch((error: unknown) => error);
  expect(await explainDiskFull(full, '/data', first)).toBeInstanceOf(DiskFullError);
  expect(await disk.freeBytes('/data')).toBe(100);

  const second = new Ballast('/data', 100, logger, disk);
  await second.keep();
  expect(second.missing).toBe(true);
  await disk.remove('/other');
  await vi.advanceTimersByTimeAsync(5000);
  expect([second.missing, await disk.sizeOf('/data/ballast')]).toEqual([false, 100]);
  await second.stop();
});

test('a failure other than a full disk keeps the ballast', async () => {
  const disk = new MemoryDisk();
  const ballast = new Ballast('/data', 100, logger, disk);
  await ballast.keep();
  const failure = Object.assign(new Error('input/output error'), { code: 'EIO' });
  expect(await explainDiskFull(failure, '/data', ballast)).toBe(failure);
  await ballast.stop();
  expect(await disk.sizeOf('/data/ballast')).toBe(100);
});

test.each([
  ['sizeOf', 'the ballast is released', null],
  ['remove', 'the ballast could not be released (EIO)', 100],
] as const)('a ballast is not reported as absent if %s fails', async (method, advice, bytesLeft) => {
  const disk = new MemoryDisk();
  const ballast = new Ballast('/data', 100, logger, disk);
  await ballast.keep();
  vi.spyOn(disk, method).mockRejectedValueOnce(new Error('EIO'));
  const full = Object.assign(new Error('no space'), { code: 'ENOSPC' });
  expect(String(await explainDiskFull(full, '/data', ballast))).toContain(advice);
  expect(await disk.sizeOf('/data/ballast')).toBe(bytesLeft);
});

test('a ballast that is released while it is made does not stay', async () => {
  const disk = new MemoryDisk();
  const ballast = new Ballast('/data', 100, logger, disk);
  const kept = ballast.keep();
  await ballast.release();
  await kept;
  expect(await disk.list('/data')).toEqual([]);
});

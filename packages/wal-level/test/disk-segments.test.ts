/** The files of segments: when they are closed, and what a killed process leaves in them. */
import { closeSync, openSync, readFileSync, truncateSync, writeSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type Disk, type LogFile, systemDisk } from '@understudy/store';
import { completed } from '@understudy/store/testing';
import { expect, onTestFinished, test, vi } from 'vitest';
import { WalLevel } from '../src/index.js';
import { DiskSegments } from '../src/segments/disk-segments.js';
import { filesOf } from './closed-log.js';
import { appendOf, entriesFrom, MEMBER, writeOf } from './memory-log.js';
import { append, close, openLog, temporaryDirectory } from './wal-directory.js';

/** The system's disk with other files for logs. */
function diskWith(change: (file: LogFile, path: string) => LogFile): Disk {
  return { ...systemDisk, openLog: async (path, options) => change(await systemDisk.openLog(path, options), path) };
}

test('a file is closed once, after the last read, and no read begins after that', async () => {
  const events: string[] = [];
  const finish: (() => void)[] = [];
  const disk = diskWith((file) => ({
    ...file,
    read: (position, length, done) => finish.push(() => file.read(position, length, done)),
    close: (done) => {
      events.push('close');
      file.close(done);
    },
  }));
  const options = { folder: await temporaryDirectory(), mark: '0'.repeat(16), spareBytes: 0, readOnly: false };
  const segments = new DiskSegments({ disk }, options);
  await disk.allocate(join(options.folder, segments.nameOf(1)), 100);
  await segments.open(1, 100);
  const read = (name: string): Promise<void> =>
    new Promise((resolve) => {
      segments.read(1, 0, 10, (error) => {
        events.push(`${name}: ${error === null ? 'read' : (error as { code?: string }).code}`);
        resolve();
      });
    });
  const first = read('first');
  const closing = segments.closeFiles();
  await read('second');
  expect(events).toEqual(['second: closed']);
  finish[0]?.();
  await Promise.all([first, closing]);
  await read('third');
  expect(events.sort()).toEqual(['close', 'first: read', 'second: closed', 'third: closed']);
});

test('a segment file that grew for a large write is not reused', async () => {
  const options = { folder: await temporaryDirectory(), mark: '0'.repeat(16), spareBytes: 100, readOnly: false };
  const segments = new DiskSegments({ disk: systemDisk }, options);
  for (const segment of [1, 2]) await completed((done) => segments.make(segment, 100, done));
  await completed((done) => segments.write(1, 0, new Uint8Array(100), done));
  await completed((done) => segments.write(2, 0, new Uint8Array(101), done));
  for (const segment of [1, 2]) await completed((done) => segments.remove(segment, done));
  expect(await readdir(options.folder)).toEqual(['spare-1']);
});

test('a segment that began empty is reused if it has grown to most of the usual size', async () => {
  const options = { folder: await temporaryDirectory(), mark: '0'.repeat(16), spareBytes: 100, readOnly: false };
  const segments = new DiskSegments({ disk: systemDisk }, options);
  for (const segment of [1, 2]) await completed((done) => segments.makeGrowing(segment, 100, done));
  await completed((done) => segments.writeParts(1, 0, [new Uint8Array(50), new Uint8Array(1)], done));
  await completed((done) => segments.write(2, 0, new Uint8Array(50), done));
  for (const segment of [1, 2]) await completed((done) => segments.remove(segment, done));
  expect(await readdir(options.folder)).toEqual(['spare-1']);
  await completed((done) => segments.makeGrowing(3, 100, done));
  expect(await readdir(options.folder)).toEqual([segments.nameOf(3)]);
  await segments.closeFiles();
});

test.each(['small frames', 'little free space', 'a start'] as const)(
  'large files are kept and reused until %s',
  async (end) => {
    const options = { folder: await temporaryDirectory(), mark: '0'.repeat(16), spareBytes: 100, readOnly: false };
    const countSpares = async () => (await readdir(options.folder)).filter((name) => name.startsWith('spare')).length;
    let freeBytes = 2 ** 30;
    const disk = { ...systemDisk, freeBytes: async () => freeBytes };
    const segments = new DiskSegments({ disk }, options);
    for (const segment of [1, 2]) await completed((done) => segments.make(segment, 800, done));
    for (const segment of [1, 2]) await completed((done) => segments.remove(segment, done));
    await completed((done) => segments.makeGrowing(3, 800, done));
    expect(await countSpares()).toBe(1);
    if (end === 'small frames') await completed((done) => segments.make(4, 100, done));
    else if (end === 'a start') await new DiskSegments({ disk }, options).spares.load();
    else {
      freeBytes -= 1;
      await completed((done) => segments.remove(3, done));
    }
    expect(await countSpares()).toBe(0);
    await segments.closeFiles();
  },
);

test('the data of a long entry reaches its file without a copy', async () => {
  const writeParts = vi.spyOn(DiskSegments.prototype, 'writeParts');
  onTestFinished(() => writeParts.mockRestore());
  const entries = entriesFrom(1, 1, 1, 3000);
  await append(await openLog(await temporaryDirectory(), { engine: 'segments' }), writeOf({ entries }));
  expect(writeParts.mock.lastCall?.[2][1]).toBe(entries[0]?.data);
});

test('open rewrites the data that it accepts from a failed write', async () => {
  const directory = await temporaryDirectory();
  const written: [from: number, to: number][] = [];
  let fails = false;
  const disk = diskWith((file) => ({
    ...file,
    write(position, bytes, done) {
      written.push([position, position + bytes.length]);
      // The system keeps the pages in memory, as if they were on the disk.
      file.write(position, bytes, fails ? () => done(new Error('EIO')) : done);
    },
  }));
  const first = await WalLevel.open({ directory, disk }, { identity: MEMBER, engine: 'segments' });
  await append(first, appendOf(1, 3));
  fails = true;
  await expect(append(first, appendOf(4, 1))).rejects.toThrow('EIO');
  await expect(close(first)).rejects.toThrow('EIO');
  fails = false;
  const failed = written.at(-1);
  written.length = 0;
  const log = await WalLevel.open({ directory, disk }, { identity: MEMBER, engine: 'segments' });
  expect(log.lastIndex()).toBe(4);
  await close(log);
  expect(written[0]).toEqual(failed);
});

/** What a process has written to files and taken back before it reached the disk. */
const cancelledBytes = (): number =>
  Number(/cancelled_write_bytes: (\d+)/.exec(readFileSync('/proc/self/io', 'utf8'))?.[1]);

test.skipIf(process.platform !== 'linux')(
  'open syncs the data that it accepts from a killed process before the log is used',
  async () => {
    const directory = await temporaryDirectory();
    let killed = false;
    const disk = diskWith((file, path) => ({
      ...file,
      write(position, bytes, done) {
        if (!killed) return file.write(position, bytes, done);
        // The system has the bytes, and the process ends before their sync.
        const descriptor = openSync(path, 'r+');
        writeSync(descriptor, bytes, 0, bytes.length, position);
        closeSync(descriptor);
        done(new Error('killed'));
      },
    }));
    const first = await WalLevel.open({ directory, disk }, { identity: MEMBER, engine: 'segments' });
    await append(first, appendOf(1, 3));
    killed = true;
    await expect(append(first, writeOf({ entries: entriesFrom(4, 1, 1, 100_000) }))).rejects.toThrow('killed');
    await expect(close(first)).rejects.toThrow('killed');
    const log = await openLog(directory);
    expect(log.lastIndex()).toBe(4);
    await append(log, appendOf(5, 1));
    const before = cancelledBytes();
    for (const file of await filesOf(directory)) if (file.endsWith('.segment')) truncateSync(file, 0);
    expect(cancelledBytes() - before).toBe(0);
  },
);

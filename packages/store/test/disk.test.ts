/** Both disks keep the contract; the one in memory also knows what a power cut takes. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, describe, expect, test, vi } from 'vitest';
import { makeScratchDirectory, systemDisk } from '../src/index.js';
import { writeParts } from '../src/internal/index.js';
import { completed, diskCases, MemoryDisk, StepQueue, writeBatch } from '../src/testing/index.js';

const scratch = await makeScratchDirectory('understudy-disk');
afterAll(() => scratch.remove());

describe.each([
  ['the disk of the system', systemDisk],
  ['a disk in memory', new MemoryDisk()],
])('%s', (_name, disk) => {
  test.each(diskCases.map(({ title, run }, number) => ({ title, run, number })))('$title', async ({ run, number }) => {
    const folder = `${scratch.path}/${number}`;
    await disk.makeFolder(folder);
    await run(disk, folder);
  });
});

test('a power cut loses unsynced content, and the end of a process loses nothing', async () => {
  const disk = new MemoryDisk();
  await disk.write('/synced', 'old', { sync: true });
  await disk.write('/unsynced', 'new', { sync: false });
  const file = await disk.open('/synced');
  file.write(Buffer.from('new'));
  const store = await disk.openStore('/store');
  await writeBatch(store, [{ type: 'put', key: Buffer.from('k'), value: Buffer.from('v') }], false);
  const image = disk.files.clone();
  image.closeAll();
  disk.files.crash();
  const after = async (files: typeof image): Promise<unknown[]> => {
    const opened = new MemoryDisk({ files });
    const again = await opened.openStore('/store');
    const value = again.getSync(Buffer.from('k'));
    await completed((done) => again.close(done));
    return [await opened.read('/synced'), await opened.read('/unsynced'), value].map((bytes) =>
      bytes == null ? null : Buffer.from(bytes).toString(),
    );
  };
  expect(await after(image)).toEqual(['new', 'new', 'v']);
  expect(await after(disk.files)).toEqual(['old', null, null]);
});

test('a disk in memory refuses what its capacity has no room for, and takes it once there is room', async () => {
  const disk = new MemoryDisk();
  disk.files.capacityBytes = 100;
  await disk.reserve('/reserved', 60);
  await disk.allocate('/log', 30);
  const [log, store] = [await disk.openLog('/log'), await disk.openStore('/store')];
  expect(await disk.freeBytes('/')).toBe(10);
  const writes = [
    () => disk.write('/file', new Uint8Array(11), { sync: true }),
    () => completed((done) => log.write(30, new Uint8Array(11), done)),
    () => writeBatch(store, [{ type: 'put', key: Uint8Array.of(1), value: new Uint8Array(10) }], true),
  ];
  for (const write of writes) await expect(write()).rejects.toThrow('no space left');
  await completed((done) => log.write(0, new Uint8Array(30), done));
  await disk.remove('/reserved');
  for (const write of writes) await write();
  expect(await disk.freeBytes('/')).toBe(100 - 30 - 3 * 11);
});

test('nothing happens on a disk in memory before its step is taken', async () => {
  const steps = new StepQueue();
  const disk = new MemoryDisk({ dispatch: steps.dispatch });
  const written = disk.write('/file', 'here', { sync: true });
  expect(disk.files.get('/file')).toBeUndefined();
  steps.drain();
  await written;
  expect(disk.files.get('/file')).toBeDefined();
});

test('a power cut during a write to a log leaves a part of it, and all earlier ones', async () => {
  const steps = new StepQueue();
  const files = new MemoryDisk().files;
  const plain = new MemoryDisk({ files });
  await plain.allocate('/log', 8);
  const file = await plain.openLog('/log');
  await completed((done) => file.write(0, Uint8Array.of(1, 1), done));
  const opening = new MemoryDisk({ files, dispatch: steps.dispatch }).openLog('/log');
  steps.drain();
  (await opening).write(2, Uint8Array.of(2, 2, 2, 2), () => {});
  files.crash((length) => length / 2);
  expect([...((await plain.read('/log')) ?? [])]).toEqual([1, 1, 2, 2, 0, 0, 0, 0]);
});

/** Lets a script write a megabyte to `path`, in a process whose files must be smaller. Resolves with its output. */
async function withSmallFiles(name: string, path: string): Promise<string> {
  const script = join(import.meta.dirname, name);
  const node = [process.execPath, '--import', import.meta.resolve('tsx'), '--conditions=@understudy/source', script];
  const limited = ['-c', 'ulimit -f 200; exec "$@"', 'sh', ...node, path, '1000000'];
  return (await promisify(execFile)('sh', limited)).stdout;
}

test.skipIf(process.platform === 'win32')('a file that could not be allocated leaves nothing on the disk', async () => {
  expect(await withSmallFiles('allocate.ts', join(scratch.path, 'too-large'))).toBe('EFBIG');
  expect(await systemDisk.list(scratch.path)).not.toContain('too-large');
});

describe('a write in parts', () => {
  test.each([1, 3, 1024, 1025])('puts %i parts into the file in order', async (count) => {
    const path = join(scratch.path, `parts-${count}`);
    const parts = Array.from({ length: count }, (_, at) => Buffer.from(`part ${at};`));
    await systemDisk.write(path, 'head', { sync: false });
    const file = await systemDisk.openLog(path);
    await completed((done) => writeParts(file, 4, parts, done));
    await completed(file.close);
    expect(String(await systemDisk.read(path))).toBe(`head${parts.join('')}`);
  });

  test('does not bypass a wrapper of the file', async () => {
    const path = join(scratch.path, 'wrapped');
    await systemDisk.allocate(path, 0);
    const file = await systemDisk.openLog(path);
    const write = vi.fn(file.write);
    await completed((done) => writeParts({ ...file, write }, 0, [Buffer.from('a'), Buffer.from('b')], done));
    await completed(file.close);
    expect(String(write.mock.lastCall?.[1])).toBe('ab');
  });

  test.skipIf(process.platform === 'win32')('fails if the disk takes only its beginning', async () => {
    expect(await withSmallFiles('write-parts.ts', join(scratch.path, 'cut'))).toBe('EFBIG');
  });
});

import { execFileSync } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { mkdtemp, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { logFileAt, writeLogFilesInBackground } from '../../src/telemetry/log-file.js';
import { openLogDestination } from '../../src/telemetry/log-output.js';

async function inBackground() {
  const folder = await mkdtemp(join(tmpdir(), 'log-file-'));
  const path = join(folder, 'log');
  const write = openLogDestination(path);
  const end = writeLogFilesInBackground();
  onTestFinished(() => rm(folder, { recursive: true }).finally(end));
  return { write: (text: string) => write(Buffer.from(text)), read: () => readFileSync(path, 'utf8'), end, folder };
}

test('lines do not wait for the disk, and arrive in order', async () => {
  const { write, read } = await inBackground();
  for (const text of 'abc') write(text);
  expect(read()).not.toContain('b');
  await expect.poll(read).toBe('abc');
});

test.skipIf(process.platform === 'win32')(
  'lines are written while every thread for file operations hangs',
  async () => {
    const { write, read, folder } = await inBackground();
    const pipe = join(folder, 'pipe');
    execFileSync('mkfifo', [pipe]);
    // Each of these holds a thread until the pipe has a writer.
    const hanging = Array.from({ length: Number(process.env['UV_THREADPOOL_SIZE'] ?? 4) }, () => open(pipe, 'r'));
    try {
      write('a');
      await expect.poll(read).toBe('a');
    } finally {
      const writer = openSync(pipe, 'r+');
      for (const file of await Promise.all(hanging)) await file.close();
      closeSync(writer);
    }
  },
);

test('queued lines are written before the last line of the program', async () => {
  const { write, read, end } = await inBackground();
  for (const text of 'abc') write(text);
  end();
  write('d');
  expect(read()).toBe('abcd');
});

test('a disk that does not keep up is reported as busy', async () => {
  const { write } = await inBackground();
  for (const text of 'ab') write(text.repeat(300_000));
  expect(() => write('c')).toThrow('busy');
});

test.skipIf(!existsSync('/dev/full'))('a failed write is reported to the next line', async () => {
  const write = logFileAt(openSync('/dev/full', 'w'));
  onTestFinished(writeLogFilesInBackground());
  const outcome = () =>
    Promise.resolve(Buffer.from('a'))
      .then(write)
      .catch(({ code }) => code);
  await expect.poll(outcome).toBe('ENOSPC');
});

import { chmodSync, existsSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import type { MemberOptions } from '../src/contracts/join-options.js';
import { MemberFolder } from '../src/link/member-folder.js';
import { send } from '../src/link/messages.js';
import { Member } from '../src/member/member.js';
import { MemberProcess } from '../src/member/member-process.js';

let folder: MemberFolder;
beforeEach(() => {
  folder = new MemberFolder(mkdtempSync(join(tmpdir(), 'member-')));
});
afterEach(() => {
  vi.useRealTimers().restoreAllMocks();
  rmSync(folder.path, { recursive: true, force: true });
});

function listen(where = folder): Promise<number | null> {
  const server = createServer((socket) => socket.destroy());
  onTestFinished(() => void server.close());
  return where.listen(server);
}

test('a folder that other users can write is not used', () => {
  chmodSync(folder.path, 0o777);
  expect(() => folder.ensure()).toThrow('other users have access');
});

test('a second member does not take the folder of a running one', async () => {
  expect([await listen(), await listen()]).toEqual([1, null]);
});

test('a socket or a folder that cannot be examined is not treated as abandoned', async () => {
  const loop = join(folder.path, 'control-1');
  symlinkSync(loop, loop);
  expect(await listen()).toBeNull();
  await expect(listen(new MemberFolder(loop))).rejects.toThrow('ELOOP');
});

describe.each([
  ['deletes a folder that it was the first to use', true],
  ['keeps the data of an earlier member', false],
])('a process %s', (_what, isFirst) => {
  const exit = () => new Promise((resolve) => vi.spyOn(process, 'exit').mockImplementation(resolve as () => never));

  test('if no app attaches', async () => {
    vi.useFakeTimers();
    const exited = exit();
    new MemberProcess(folder, isFirst, 'build').endIfUnused();
    expect([await exited, existsSync(folder.path)]).toEqual([0, !isFirst]);
  });

  test('if its server fails to start', async () => {
    vi.spyOn(Member, 'start').mockRejectedValue(new Error('the port is in use'));
    const exited = exit();
    const socket = new PassThrough() as unknown as Socket;
    new MemberProcess(folder, isFirst, 'build').accept(socket);
    send(socket, { type: 'attach', options: {} as MemberOptions, build: 'build' });
    // The process must not read its own answer.
    vi.spyOn(socket, 'write').mockReturnValue(true);
    expect([await exited, existsSync(folder.path)]).toEqual([1, !isFirst]);
  });
});

import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import type { MemberOptions } from '../src/contracts/join-options.js';
import { MemberFolder } from '../src/link/member-folder.js';
import { inheritData } from '../src/member/predecessor.js';

const peer = (host: string) => ({ host, port: 7380 });
const OPTIONS: MemberOptions = { peers: [peer('a'), peer('b')], port: 7380, secret: 'old' };

let first: MemberFolder;
let next: MemberFolder;
beforeEach(async () => {
  const parent = mkdtempSync('/tmp/predecessor-');
  first = new MemberFolder(`${parent}/understudy-${'1'.repeat(16)}`);
  next = new MemberFolder(`${parent}/understudy-${'2'.repeat(16)}`);
  for (const folder of [first, next]) folder.ensure();
  await inheritData(first, OPTIONS);
  mkdirSync(first.dataDir);
  return () => rmSync(parent, { recursive: true });
});

it.each<[Partial<MemberOptions>, boolean]>([
  [{}, true],
  [{ secret: 'new', previousSecret: 'old', peers: [peer('b'), peer('c')] }, true],
  [{ secret: 'other' }, false],
  [{ peers: [peer('c')] }, false],
  [{ port: 7381 }, false],
  [{ dir: '/data' }, false],
])('a start with %j gets the data that was left: %s', async (changes, inherits) => {
  expect(await inheritData(next, { ...OPTIONS, ...changes })).toBe(true);
  expect([existsSync(next.dataDir), existsSync(first.path)]).toEqual([inherits, !inherits]);
});

it('a running member keeps its data', async () => {
  const control = createServer((socket) => socket.destroy());
  onTestFinished(() => void control.close());
  await first.listen(control);
  expect([await inheritData(next, OPTIONS), existsSync(first.dataDir)]).toEqual([false, true]);
});

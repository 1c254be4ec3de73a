import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { MemberOptions } from '../src/contracts/join-options.js';
import { type AppProcess, chooseFolder } from '../src/link/folder-choice.js';

const OPTIONS: MemberOptions = { peers: [{ host: 'app.internal', port: 7380 }], port: 7380, secret: 'the first' };

let worker: AppProcess;
beforeEach(() => {
  worker = { isWorker: true, pid: 7, name: 'shop', cwd: '/releases/1', tmpdir: mkdtempSync('/tmp/choice-') };
});
afterEach(() => rmSync(worker.tmpdir, { recursive: true }));

function use(app: Partial<AppProcess> = {}, options: Partial<MemberOptions> = {}): string {
  const folder = chooseFolder({ ...worker, ...app }, { ...OPTIONS, ...options }, 0);
  folder.ensure();
  return folder.path;
}

it('a worker of a new release folder, with other peers and another secret, meets the running workers', () => {
  expect(use()).toBe(use({ cwd: '/releases/2' }, { secret: 'the second', peers: [{ host: 'new', port: 7380 }] }));
});

it.each<[string, Partial<AppProcess>, Partial<MemberOptions>]>([
  ['app of the same pm2', { name: 'blog' }, {}],
  ['primary', { pid: 8 }, {}],
  ['port', {}, { port: 7381 }],
  ['dir', {}, { dir: '/data' }],
])('a worker with another %s has its own folder', (_what, app, options) => {
  expect(use({ cwd: process.cwd() })).not.toBe(use({ ...app, cwd: '/releases/2' }, options));
});

it('a folder that others can write is not adopted, whatever its mark says', () => {
  const planted = use();
  chmodSync(planted, 0o777);
  expect(use({ cwd: '/releases/2' })).not.toBe(planted);
});

import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { lacks } from '../src/index.js';

const folder = mkdtempSync(join(tmpdir(), 'lacks-'));
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true, force: true });
});

it('lists only the programs that are not on PATH', () => {
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  writeFileSync(join(folder, 'etcd'), '');
  chmodSync(join(folder, 'etcd'), 0o755);
  vi.stubEnv('PATH', ['/nowhere', folder].join(delimiter));
  vi.stubEnv('LACKING_FILE', undefined);
  expect(lacks('etcd')).toBe(false);
  expect(warn).not.toHaveBeenCalled();
  expect(lacks('etcd', 'etcdctl')).toBe(true);
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/^SKIPPED: .*etcdctl.*etcd-client/)]]);
});

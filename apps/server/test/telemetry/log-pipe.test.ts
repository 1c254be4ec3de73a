import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { openLogDestination } from '../../src/telemetry/log-output.js';

test('a linked module resolves to its real path after a log was opened on a pipe', () => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'understudy-log-pipe-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'real'));
  writeFileSync(join(folder, 'real/module.js'), '');
  symlinkSync('real', join(folder, 'link'));
  execFileSync('mkfifo', [join(folder, 'pipe')]);
  const { resolve } = createRequire(import.meta.url);
  const realPath = resolve(join(folder, 'real/module.js'));

  openLogDestination(join(folder, 'pipe'));

  expect(resolve(join(folder, 'link/module.js'))).toBe(realPath);
});

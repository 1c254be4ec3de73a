import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { runCaptured } from '../src/captured-command.mjs';
import { ROOT } from '../src/root.mjs';
import { npmCommand, toolCommand } from '../src/tool-command.mjs';

const ARGS = ['C:\\My Code', '"a" & b', '%PATH% $PATH', ''];

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'understudy (R&D) '));
  const folder = join(root, 'node_modules', 'tool');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ bin: { tool: 'npm-cli.js' } }));
  writeFileSync(join(folder, 'npm-cli.js'), 'console.log(JSON.stringify(process.argv.slice(2)))');
  vi.stubEnv('npm_execpath', join(folder, 'npm-cli.js'));
  vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  rmSync(root, { recursive: true });
});

it.each([
  ['a tool', () => toolCommand(root, 'tool', ARGS)],
  ['npm', () => npmCommand(ARGS)],
])('on Windows, %s starts from a path with spaces and gets its arguments unchanged', async (_, command) => {
  const output = await runCaptured('running', ...command(), { cwd: root, out: { write: () => true } });
  expect(JSON.parse(output)).toEqual(ARGS);
});

it('another package manager that runs the script is not taken for npm', () => {
  vi.stubEnv('npm_execpath', join(root, 'yarn.js'));
  expect(npmCommand([])[1]).toEqual([expect.stringMatching(/npm-cli\.js$/)]);
});

it.each(['biome', 'knip', 'pnpm', 'tsc', 'tsx', 'turbo', 'vitest'])('the entry of %s exists', (name) => {
  expect(toolCommand(ROOT, name, [])[1].map(existsSync)).toEqual([true]);
});

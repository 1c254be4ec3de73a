import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { runStep } from '../src/tier-step.js';

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'understudy-step-'));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

function installTool(source: string): void {
  const folder = join(root, 'node_modules', 'tool');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'tool.js'), source);
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ bin: 'tool.js' }));
}

it('a background step gets the lowest CPU priority', async () => {
  installTool(`
    setInterval(() => require('node:os').getPriority() === 19 && process.exit(0), 10);
    setTimeout(() => process.exit(1), 10_000);`);
  const step = { name: 'background', bin: 'tool', args: [], background: true };
  expect(await runStep(step, { root, folder: root })).toMatchObject({ ok: true });
});

it('a run that is asked to end begins no further step, even if the running tool ends without an error', async () => {
  installTool(`
    process.on('SIGTERM', () => process.exit(0));
    setInterval(() => {}, 1000);
    console.log('running');`);
  const script = `
    const { runStep } = await import(${JSON.stringify(new URL('../src/tier-step.ts', import.meta.url).href)});
    const root = ${JSON.stringify(root)};
    await runStep({ name: 'first', bin: 'tool', args: [] }, { root, folder: root });
    console.log('the next step');`;
  const run = spawn(process.execPath, ['--import', 'tsx', '--input-type=module', '-e', script], {
    cwd: new URL('..', import.meta.url),
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let output = '';
  run.stdout.on('data', (text) => {
    output += text;
  });
  await once(run.stdout, 'data');
  run.kill('SIGTERM');
  const [code] = await once(run, 'close');
  expect({ code, output }).toEqual({ code: 130, output: 'running\n' });
}, 60_000);

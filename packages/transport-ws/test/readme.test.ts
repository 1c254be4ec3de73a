import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';

const readme = readFileSync(new URL('../README.md', import.meta.url), 'utf8');
const example = fileURLToPath(new URL('../examples/two-members.ts', import.meta.url));

test('the README shows the example as it is', () => {
  const block = /```ts\n([\s\S]*?)```/.exec(readme)?.[1];
  expect(block).toBe(readFileSync(example, 'utf8'));
});

test('the example of the README does what the README says', async () => {
  const tsx = createRequire(import.meta.url).resolve('tsx');
  const child = spawn(process.execPath, ['--conditions=@understudy/source', '--import', tsx, example], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let printed = '';
  onTestFinished(() => void child.kill('SIGKILL'));
  child.stdout.on('data', (chunk: Buffer) => {
    printed += chunk.toString();
  });
  expect(await once(child, 'close')).toEqual([0, null]);
  expect(readme).toContain(`\`\`\`text\n${printed.trimEnd()}\n\`\`\``);
});

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { freePorts } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';

const PACKAGE = new URL('../../', import.meta.url);
const TSX = createRequire(import.meta.url).resolve('tsx');
const PROMPT = 'Type a number to add it, or "get".';

/** Runs the example, and waits for its prompt. */
async function openTerminal(cwd: string, port: number) {
  const child = spawn(process.execPath, ['--import', TSX, 'counter.mts', String(port)], { cwd });
  const closed = once(child, 'close');
  const kill = async (): Promise<void> => {
    child.kill('SIGKILL');
    await closed;
  };
  onTestFinished(kill);
  let log = '';
  child.stderr.on('data', (chunk) => {
    log += chunk;
  });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const nextLine = async (): Promise<string> => (await lines.next()).value ?? `exited: ${log}`;
  expect(await nextLine()).toBe(PROMPT);
  return {
    kill,
    type(line: string): Promise<string> {
      child.stdin.write(`${line}\n`);
      return nextLine();
    },
    async end(): Promise<void> {
      child.stdin.end();
      expect(await closed).toEqual([0, null]);
    },
  };
}

it("the README's counter runs in three processes, survives a crash, and keeps its count", async () => {
  const readme = await readFile(new URL('README.md', PACKAGE), 'utf8');
  const example = await readFile(new URL('examples/counter.ts', PACKAGE), 'utf8');
  expect(readme).toContain(`\`\`\`ts\n${example}\`\`\`\n`);

  const cwd = await mkdtemp(join(tmpdir(), 'understudy-counter-'));
  onTestFinished(() => rm(cwd, { recursive: true }));
  const ports = await freePorts(3);
  const program = example
    .replace(/700(\d)/g, (_, n) => String(ports[n - 1]))
    .replace('@understudy/cluster', new URL('dist/index.js', PACKAGE).href);
  await writeFile(join(cwd, 'counter.mts'), program);
  const open = (n: number) => openTerminal(cwd, ports[n] as number);

  const [first, second, third] = await Promise.all([open(0), open(1), open(2)]);
  expect(readme).toContain(`${PROMPT}\n5\n${await first.type('5')}\n`);
  await expect.poll(() => second.type('get'), { timeout: 60_000 }).toBe('the count is 5');
  expect(await third.type('five')).toContain('the amount must be a whole number');
  await first.kill();
  expect(await second.type('2')).toBe('the count is now 7');
  await Promise.all([second.end(), third.end()]);

  const [restarted] = await Promise.all([open(0), open(1)]);
  await expect.poll(() => restarted.type('get'), { timeout: 60_000 }).toBe('the count is 7');
});

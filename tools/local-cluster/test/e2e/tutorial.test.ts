// The tutorial and the Node programs of the manual, from their own text. Only the ports differ.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expectOutput, freePorts, readBlocks, waitUntil } from '@understudy/testbed';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Terminal } from './terminal.js';

const ROOT = fileURLToPath(new URL('../../../../', import.meta.url));
const [START, ...STEPS] = readBlocks(join(ROOT, 'docs/tutorial.md'));
const PORTS = [2379, 2380, 22379, 22380, 23379, 23380, 24379, 24380];
const DEFAULT_URLS = '--listen-client-urls http://localhost:2379 --listen-peer-urls http://localhost:2380';
/** The reader is told to repeat these commands, or to wait before them. */
const REPEATED = /^ctl (status|member promote)/;
/** Some shells report a job that was killed. */
const JOB_NOTICE = /^.*\bKilled\b.*\n/gm;

function replacePorts(text: string, from: readonly number[], to: readonly number[]): string {
  return text.replace(/\b\d{4,5}\b/g, (port) => String(to[from.indexOf(Number(port))] ?? port));
}

/** Takes the first step of the tutorial. */
async function startServer() {
  const folder = mkdtempSync(join(tmpdir(), 'understudy-tutorial-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
  const ports = await freePorts(PORTS.length);
  const fromPage = (text: string) => replacePorts(text, PORTS, ports);
  const toPage = (text: string) => replacePorts(text, ports, PORTS).replace(JOB_NOTICE, '');
  const openTerminal = () => new Terminal(folder, fromPage('127.0.0.1:2379'));
  const server = openTerminal();
  server.start(fromPage(`${START?.commands.trim()} ${DEFAULT_URLS}`));
  await waitUntil('n1 is ready', () => server.output.includes('ready to serve client requests'));
  return { folder, fromPage, toPage, openTerminal };
}

describe('the manual shows what is printed', { tags: ['slow'], timeout: 480_000 }, () => {
  it('by the tutorial', async () => {
    const { fromPage, toPage, openTerminal } = await startServer();
    const terminal = openTerminal();
    for (const step of STEPS) {
      if (step.commands.includes('ctl watch')) {
        const watching = openTerminal();
        watching.start(step.commands);
        await expectOutput(step, () => watching.output);
      } else {
        const print = async () => toPage(await terminal.run(fromPage(step.commands)));
        const printed = await expectOutput(step, REPEATED.test(step.commands) ? print : await print());
        expect(printed).not.toMatch(/^(Error|sh):/m);
      }
    }
  });

  it('by the programs for Node', async () => {
    const { folder, fromPage, openTerminal } = await startServer();
    mkdirSync(join(folder, 'node_modules/@understudy'), { recursive: true });
    symlinkSync(join(ROOT, 'packages/client'), join(folder, 'node_modules/@understudy/client'));
    const saveProgram = (page: string, name: string): void => {
      const [, program = ''] = /```js\n(.*?)```/s.exec(readFileSync(join(ROOT, page), 'utf8')) ?? [];
      writeFileSync(join(folder, name), fromPage(program));
    };
    const terminal = openTerminal();

    saveProgram('docs/clients.md', 'lock.mjs');
    const lock = readBlocks(join(ROOT, 'docs/clients.md')).find(({ output }) => output !== undefined)!;
    await expectOutput(lock, await terminal.run(lock.commands));

    saveProgram('docs/reference/clients.md', 'watch.mjs');
    expect(await terminal.run('node watch.mjs')).toBe('light\n');
  });
});

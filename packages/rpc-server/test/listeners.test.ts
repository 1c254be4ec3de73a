import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePorts } from '@understudy/testbed';
import { afterEach, describe, expect, it } from 'vitest';
import { listenOnUrls } from '../src/http/listeners.js';

const hasIpv6 = Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === '::1'));
let open: readonly Server[] = [];

afterEach(() => {
  for (const server of open) server.close();
});

async function listen(...urls: string[]): Promise<void> {
  open = await listenOnUrls(urls, 'listen-client-urls', () => createServer((socket) => socket.end()));
}

async function answers(host: string, port: number): Promise<void> {
  const socket = connect(port, host);
  await once(socket, 'connect');
  socket.destroy();
}

describe('a URL to listen on', () => {
  it.runIf(hasIpv6)('with the host localhost is served on 127.0.0.1 and on ::1', async () => {
    const [port] = (await freePorts(1)) as [number];
    await listen(`http://localhost:${port}`);
    await answers('127.0.0.1', port);
    await answers('::1', port);
  });

  it.each([
    ['localhost', '127.0.0.1'],
    ['127.0.0.1', 'localhost'],
    ['localhost', '0.0.0.0'],
    ...(hasIpv6 ? [['0.0.0.0', '[::]']] : []),
  ])('may stand beside another that means the same address: %s and %s', async (one, other) => {
    const [port] = (await freePorts(1)) as [number];
    await listen(`http://${one}:${port}`, `http://${other}:${port}`);
    await answers('127.0.0.1', port);
  });

  it('is refused if one of its addresses is in use, and the others are closed', async () => {
    const [port, free] = (await freePorts(2)) as [number, number];
    const taken = createServer().listen(port, '127.0.0.1');
    await once(taken, 'listening');
    const text = `--listen-client-urls: cannot listen on http://localhost:${port}: the port is in use by another process`;
    await expect(listen(`http://127.0.0.1:${free}`, `http://localhost:${port}`)).rejects.toThrow(text);
    taken.close();
    await listen(`http://127.0.0.1:${free}`);
  });

  it('is refused if it is a socket whose path the system would cut', async () => {
    const url = `unix://${tmpdir()}/${'s'.repeat(110)}`;
    await expect(listen(url)).rejects.toThrow(/the path has \d+ bytes; that of a socket may have 10\d/);
  });

  it('is refused if its path is a regular file, or a socket that is in use', async ({ onTestFinished }) => {
    const directory = mkdtempSync(join(tmpdir(), 'sockets-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    writeFileSync(join(directory, 'file'), 'data');
    await listen(`unix://${directory}/socket`);
    for (const name of ['file', 'socket'])
      await expect(listen(`unix://${directory}/${name}`)).rejects.toThrow('in use');
  });

  it('is served by one worker of node:cluster only', { timeout: 60_000 }, async ({ onTestFinished }) => {
    const [port] = await freePorts(1);
    const directory = mkdtempSync(join(tmpdir(), 'workers-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const program = join(directory, 'workers.mjs');
    writeFileSync(
      program,
      `import cluster from 'node:cluster';
      import { once } from 'node:events';
      import { createServer } from 'node:net';
      if (cluster.isPrimary) {
        for (const _ of [1, 2]) console.log(...(await once(cluster.fork(), 'message')).slice(0, 1));
        process.exit();
      }
      const { listenOnSystem } = await import('${new URL('../src/http/listeners.ts', import.meta.url)}');
      const outcome = listenOnSystem(createServer(), { host: '127.0.0.1', port: ${port} });
      process.send(await outcome.then(() => 'serves', ({ code }) => code));`,
    );
    const { stdout } = await promisify(execFile)(process.execPath, ['--import=tsx', program]);
    expect(stdout).toBe('serves\nEADDRINUSE\n');
  });
});

// A real server whose log nobody reads.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts, SERVER_BIN, waitUntil } from '@understudy/testbed';
import { afterEach, expect, it } from 'vitest';
import { jsonCall } from '../json-call.js';

let directory: string | undefined;
let server: ChildProcess | undefined;

afterEach(async () => {
  server?.kill('SIGKILL');
  if (directory !== undefined) await rm(directory, { recursive: true, force: true });
});

it.skipIf(process.platform === 'win32')(
  'a server serves and stops while nobody reads its log',
  async () => {
    directory = await mkdtemp(join(tmpdir(), 'log-reader-'));
    const [client, peer] = await freePorts(2);
    const url = `http://127.0.0.1:${client}`;
    const urls = [`--listen-client-urls=${url}`, `--listen-peer-urls=http://127.0.0.1:${peer}`];
    // Every line has the name, so few lines fill the pipe.
    const flags = [`--name=${'n'.repeat(200)}`, `--data-dir=${directory}`, '--ballast-bytes=0', ...urls];
    server = spawn(process.execPath, [SERVER_BIN, ...flags]);
    await waitUntil('it is ready', async () => (await fetch(`${url}/readyz`)).ok, 60_000);
    const logLine = () => jsonCall(url, '/v3/maintenance/alarm', { action: 'DEACTIVATE', alarm: 'NOSPACE' });
    while (/^understudy_log_lines_dropped_total 0$/m.test(await (await fetch(`${url}/metrics`)).text())) {
      await Promise.all(Array.from({ length: 100 }, logLine));
    }
    expect(await (await fetch(`${url}/metrics`)).text()).toMatch(/^understudy_log_lines_dropped_total [1-9]/m);
    expect((await jsonCall(url, '/v3/kv/put', { key: 'YQ==' })).status).toBe(200);
    server.kill('SIGTERM');
    expect(await once(server, 'exit')).toEqual([0, null]);
  },
  120_000,
);

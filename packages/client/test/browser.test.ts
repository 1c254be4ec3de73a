// The package in a browser: bundled as programs bundle it, and run without any API of Node.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createContext, runInContext } from 'node:vm';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { FakeCluster } from './fake/fake-cluster.js';

const PROGRAM = `
import { Client, compare, op } from './src/browser.ts';

globalThis.program = async (endpoint) => {
  const client = new Client({ endpoints: [endpoint] });
  const watcher = client.watch({ prefix: 'k' });
  await watcher.started;
  const lock = await client.lock('l');
  await lock.txn({ compare: [compare.version('k', '=', 0)], success: [op.put('k', 'grüße')] });
  const { kv } = await client.get('k');
  let heard;
  for await (const event of watcher) {
    heard = event.kv.text();
    break;
  }
  await lock.release();
  const late = await lock.put('k', 'late').catch((error) => error.code);
  const inCallback = await client.withLock('l', (held) => held.transact(async (tx) => (await tx.get('k')).text()));
  await client.close();
  return [kv.text(), heard, lock.fencingToken > 0, late, inCallback].join();
};
`;

const root = fileURLToPath(new URL('../', import.meta.url));
let folder: string;
let bundle: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'understudy-browser-'));
  const entry = join(root, 'browser-program.generated.js');
  writeFileSync(entry, PROGRAM);
  try {
    // The bundler that the package is built with.
    const esbuild = createRequire(createRequire(import.meta.url).resolve('tsup')).resolve('esbuild/bin/esbuild');
    const options = ['--bundle', '--minify', '--platform=browser', '--conditions=@understudy/source'];
    execFileSync(esbuild, [entry, ...options, `--outfile=${join(folder, 'page.js')}`, '--log-level=error']);
  } finally {
    rmSync(entry);
  }
  bundle = readFileSync(join(folder, 'page.js'), 'utf8');
}, 60_000);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe('in a browser', () => {
  it('a program reads, writes, watches and locks without any Node API', async () => {
    await using cluster = await FakeCluster.start(1);
    const page = createContext({
      ...{ WebSocket, setTimeout, clearTimeout, setInterval, clearInterval, queueMicrotask, performance, URL },
      ...{ AbortController, AbortSignal, TextEncoder, TextDecoder, Event, ArrayBuffer, Uint8Array },
    });
    runInContext(bundle, page);
    expect(await runInContext(`program('${cluster.endpoints[0]}')`, page)).toBe(
      'grüße,grüße,true,FAILED_PRECONDITION,grüße',
    );
  });

  it('the compressed bundle is smaller than 100 kB', () => {
    expect(gzipSync(bundle).length).toBeLessThan(100_000);
  });
});

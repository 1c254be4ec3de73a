// A short test of the built commands on any platform: a start, a put, a snapshot, its restore, and a recovery. It needs
// nothing but Node, so it also runs where the workspace's tools do not.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { get } from 'node:http';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { ROOT } from './src/root.mjs';

const SERVER = process.env['TESTED_SERVER'] ?? join(ROOT, 'dist', 'understudy.js');
const CTL = join(ROOT, 'dist', 'understudyctl.js');
/** No process lives longer. */
const TIMEOUT_MS = 300_000;

const folder = await mkdtemp(join(tmpdir(), 'understudy smoke '));
const [clientUrl, peerUrl] = await Promise.all([freeUrl(), freeUrl()]);
const identity = ['--name=n1', `--initial-cluster=n1=${peerUrl}`, `--initial-advertise-peer-urls=${peerUrl}`];

async function freeUrl() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  await once(server.close(), 'close');
  return `http://127.0.0.1:${port}`;
}

async function ctl(...args) {
  console.log(`ctl ${args.join(' ')}`);
  const connection = [`--endpoints=${clientUrl}`, '--dial-timeout=60s', '--command-timeout=60s'];
  const options = { cwd: folder, timeout: TIMEOUT_MS };
  return (await promisify(execFile)(process.execPath, [CTL, ...connection, ...args], options)).stdout;
}

function isReady() {
  return once(get(`${clientUrl}/readyz`, { agent: false }), 'response').then(
    ([response]) => response.resume().statusCode === 200,
    () => false,
  );
}

/** Runs `use` once the server is ready, and then kills the server. */
async function withServer(dataDir, use) {
  console.log(`understudy --data-dir=${dataDir}`);
  const urls = [
    `--listen-client-urls=${clientUrl}`,
    `--advertise-client-urls=${clientUrl}`,
    `--listen-peer-urls=${peerUrl}`,
  ];
  const args = [SERVER, ...identity, ...urls, `--data-dir=${dataDir}`, '--ballast-bytes=0', '--log-level=warn'];
  const server = spawn(process.execPath, args, { cwd: folder, stdio: 'inherit', timeout: TIMEOUT_MS });
  const closed = once(server, 'close');
  try {
    while (!(await isReady())) {
      assert.equal(server.exitCode ?? server.signalCode, null, 'the server exited before it was ready');
      await sleep(200);
    }
    await use();
  } finally {
    server.kill('SIGKILL');
    await closed;
  }
}

async function expectValue() {
  assert.equal(await ctl('get', 'hello'), 'hello\nworld\n');
}

try {
  await withServer('original', async () => {
    await ctl('put', 'hello', 'world');
    await ctl('snapshot', 'save', 'snapshot.db');
    await assert.rejects(ctl('wal', 'verify', 'original'), /is open in/);
    await assert.rejects(ctl('recover', 'original', '--yes'), /is open in/);
  });

  await ctl('snapshot', 'restore', 'snapshot.db', '--data-dir=restored', ...identity);
  assert.deepEqual((await readdir(folder)).sort(), ['original', 'restored', 'snapshot.db']);
  await withServer('restored', expectValue);

  await ctl('wal', 'verify', 'original');
  await ctl('recover', 'original', '--yes');
  await withServer('original', expectValue);
  console.log(`passed on ${process.platform} with Node ${process.versions.node}`);
} finally {
  await rm(folder, { recursive: true, maxRetries: 5 });
}

/** Large moves from etcd, with their figures. It runs with the etcd that is first in PATH. */
import { randomBytes } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { MaintenanceService, PutRequest } from '@understudy/protocol';
import { lacks, sized } from '@understudy/testbed';
import { describe, expect, test } from 'vitest';
import { ALL, bytes, CTL, put, range, type Side, says, sideOfTest, startMigrate, txn } from './live-move.js';
import { runProgram } from './processes.js';

const { hashKV } = MaintenanceService.methods;
const LONG_MS = 900_000;
const WRITES_A_SECOND = 1000;
/** Makes a process print what it used. Its resident memory includes the files that LevelDB maps; its own does not. */
const MEASURE = `--import=data:text/javascript,${encodeURIComponent(`
  import { readFileSync } from 'node:fs';
  let own = 0;
  const look = () => (own = Math.max(own, Number(/RssAnon:\\s*(\\d+)/.exec(readFileSync('/proc/self/status'))[1])));
  setInterval(look, 50).unref();
  process.on('exit', () => console.log(JSON.stringify({ ...process.resourceUsage(), own: look() })));
`)}`;

const keyOf = (at: number): Buffer => bytes(`/registry/things/${String(at).padStart(8, '0')}`);

async function fill(etcd: Side, keys: number, valueBytes: number): Promise<void> {
  let next = 0;
  const writer = async (): Promise<void> => {
    while (next < keys) {
      const values = randomBytes(125 * valueBytes);
      const success = Array.from({ length: 125 }, (_, at) => {
        const value = values.subarray(at * valueBytes, (at + 1) * valueBytes);
        return { requestPut: PutRequest.create({ key: keyOf(next++), value }) };
      });
      await etcd.call(txn, { success });
    }
  };
  await Promise.all([writer(), writer(), writer(), writer()]);
}

/** Writes at a steady rate, until one write fails. Resolves with that rate and the last acknowledged revision. */
async function writeUntilFenced(etcd: Side, keys: number): Promise<{ rate: number; revision: number }> {
  const beganMs = performance.now();
  const count = { sent: 0, done: 0, failed: 0, revision: 0 };
  while (count.failed === 0) {
    const due = ((performance.now() - beganMs) * WRITES_A_SECOND) / 1000;
    for (; count.sent < due && count.sent - count.done < 500; count.sent++) {
      etcd.call(put, { key: keyOf((count.sent * 7919) % keys), value: randomBytes(100) }).then(
        ({ header }) =>
          Object.assign(count, { done: count.done + 1, revision: Math.max(count.revision, header?.revision ?? 0) }),
        () => count.failed++,
      );
    }
    await sleep(20);
  }
  return { rate: Math.round((1000 * count.done) / (performance.now() - beganMs)), revision: count.revision };
}

async function measured(...words: string[]): Promise<string> {
  const beganMs = performance.now();
  const { code, stdout, stderr } = await runProgram(process.execPath, [MEASURE, CTL, ...words], {}, '', LONG_MS);
  expect(code, stderr).toBe(0);
  const used: NodeJS.ResourceUsage & { own: number } = JSON.parse(stdout.trimEnd().split('\n').at(-1) ?? '');
  const mib = Math.round(used.own / 1024);
  const processor = ((used.userCPUTime + used.systemCPUTime) / 1e6).toFixed(1);
  expect(mib).toBeLessThan(512);
  return `${words[1]}: ${((performance.now() - beganMs) / 1000).toFixed(1)} s, ${processor} s of processor, ${mib} MiB, ${Math.round(used.maxRSS / 1024)} MiB with mapped files`;
}

describe.skipIf(lacks('etcd', 'etcdctl'))('a large etcd', { timeout: 2 * LONG_MS }, () => {
  test('is moved under 1,000 writes a second', async () => {
    const keys = sized({ smallest: 100_000, full: 1_000_000 });
    const [etcd, ours] = [
      await sideOfTest('etcd', { flags: [] }),
      await sideOfTest('understudy', { voters: 3, flags: [] }),
    ];
    await fill(await etcd.start(), keys, 100);
    await ours.start();
    const written = writeUntilFenced(etcd, keys);
    const [, inStep] = await says(startMigrate(etcd, ours), /In step at revision \d+, after (.* s)\./, LONG_MS);
    const cutover = startMigrate(etcd, ours, 'cutover', etcd.stopFlag());
    const [, pause] = await says(cutover, /writes paused for (.* s)/, LONG_MS);
    const { rate, revision } = await written;
    const { count, header } = await ours.call(range, { ...ALL, countOnly: true });
    expect(count).toBe(keys);
    expect(header?.revision).toBeGreaterThanOrEqual(revision);
    await ours.first.process.end('SIGKILL');
    await ours.start();
    const hashes = ours.members.map(async (member) => (await ours.at(member)).call(hashKV, { revision: 0 }));
    expect(new Set((await Promise.all(hashes)).map(({ hash }) => hash)).size).toBe(1);
    console.log(`${keys} keys, ${rate} writes a second: in step after ${inStep}, writes paused for ${pause}`);
  });

  test('goes in and out again as a file, in little memory', async ({ skip }) => {
    if (process.platform !== 'linux') skip('memory is read from /proc');
    const [etcd, ours] = [await sideOfTest('etcd', { flags: [] }), await sideOfTest('understudy', { flags: [] })];
    const path = (name: string): string => join(etcd.cluster.directory, name);
    const place = ({ first: { name, dataDir, peerUrl } }: Side): string[] => [
      ...[`--name=${name}`, `--data-dir=${dataDir}`],
      ...[`--initial-cluster=${name}=${peerUrl}`, `--initial-advertise-peer-urls=${peerUrl}`],
    ];
    const hashOf = async (side: Side) => (await side.call(hashKV)).hash;
    const keys = sized({ smallest: 25_000, full: 250_000 });
    await fill(await etcd.start(), keys, 3900);
    const hash = await hashOf(etcd);
    await runProgram('etcdctl', [...etcd.flags('target'), 'snapshot', 'save', path('etcd.db')], {}, '', LONG_MS);
    await etcd.kill();
    const { size } = await stat(path('etcd.db'));
    expect(size).toBeGreaterThan(4000 * keys);

    const restore = await measured('snapshot', 'restore', path('etcd.db'), ...place(ours), '--bump-revision=0');
    await measured('snapshot', 'save', path('ours.snap'), ...(await ours.start()).flags('target'));
    await ours.kill();
    const exported = await measured('snapshot', 'export', path('ours.snap'), path('back.db'));
    const back = await sideOfTest('etcd', { flags: [] });
    const isOld = (await runProgram('etcdctl', ['version'])).stdout.includes('version: 3.4');
    await runProgram(
      isOld ? 'etcdctl' : 'etcdutl',
      ['snapshot', 'restore', path('back.db'), ...place(back)],
      {},
      '',
      LONG_MS,
    );
    expect(await hashOf(await back.start())).toBe(hash);
    console.log(`a file of ${(size / 1e9).toFixed(2)} GB; ${restore}; ${exported}`);
  });
});

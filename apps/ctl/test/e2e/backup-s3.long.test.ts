// Backups to a real S3 server, rclone's, at the default interval: under kills and compactions, after the loss of all
// machines, and what they cost a put. BACKUP_SECONDS is the length of the load; TEST_SEED replays its choices.
import { randomBytes } from 'node:crypto';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { Client } from '@understudy/client';
import { BackupService } from '@understudy/protocol';
import { freePorts, lacks, ServerProcess, sized, TestCluster, testSeed, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { capture } from '../capture.js';
import { connect, keysAt, statusWhen, withRestored } from './backups.js';
import { runCtl } from './processes.js';

const LOAD_MS = 1000 * Number(process.env['BACKUP_SECONDS'] ?? sized({ smallest: 60, full: 240 }));
const SEED = testSeed();
/** Ten, unless the run is too short for each successor to make a backup. */
const KILLS = Math.min(10, Math.floor(LOAD_MS / 20_000));
const SAMPLES = sized({ smallest: 5, full: 20 });
const KEYS = 2000;
const WRITE_EVERY_MS = 25;
const INTERVAL_MS = 10_000;
const PAIRS = 6;

const ENV = { AWS_ACCESS_KEY_ID: 'tester', AWS_SECRET_ACCESS_KEY: 'secret', AWS_EC2_METADATA_DISABLED: 'true' };

let folder = '';
let endpoint = '';
let s3: ServerProcess | undefined;

let seed = SEED;
function random(below: number): number {
  seed = (seed * 48_271) % 2_147_483_647;
  return Math.floor((seed / 2_147_483_647) * below);
}

const placeOf = (prefix: string): string[] => [
  `--backup-url=s3://bucket/${prefix}?endpoint=${endpoint}&region=test`,
  `--backup-key-file=${folder}/key`,
];

async function startCluster(flags: readonly string[]): Promise<{ cluster: TestCluster; client: Client }> {
  const cluster = await TestCluster.prepare({ flags });
  const client = connect(cluster.endpoints);
  onTestFinished(() => client.close().then(() => cluster.stop()));
  for (const member of cluster.members) member.process.start();
  await cluster.leader();
  return { cluster, client };
}

/** Puts, deletions and leases that expire or are revoked. `acks` gets the time at which each revision was answered. */
async function write(client: Client, acks: Map<number, number>, signal: AbortSignal): Promise<void> {
  const step = async (choice: number, key: string) => {
    if (choice < 5) return client.delete(key);
    if (choice < 6) return client.delete({ prefix: key.slice(0, -1) });
    if (choice < 96) return client.put(key, randomBytes(random(200)).toString('hex'));
    const { id } = await client.lease.grant(5 + random(60));
    const put = await client.put(key, 'leased', { lease: id });
    if (choice === 99) await client.lease.revoke(id);
    return put;
  };
  while (!signal.aborted) {
    const answer = await step(random(100), `key/${1000 + random(KEYS)}`).catch(() => null);
    if (answer !== null && !acks.has(answer.header.revision)) acks.set(answer.header.revision, Date.now());
    await setTimeout(WRITE_EVERY_MS);
  }
}

/** Does `work` so many times, each at a random moment of its share of the load. */
async function spread(times: number, work: () => Promise<unknown>): Promise<void> {
  const [beganMs, shareMs] = [Date.now(), LOAD_MS / times];
  for (let done = 0; done < times; done++) {
    await setTimeout(Math.max(0, beganMs + done * shareMs + random(shareMs) - Date.now()));
    await work();
  }
}

const revisionOf = async (client: Client): Promise<number> => (await client.get('none')).header.revision;

async function p99OfPuts(client: Client): Promise<number> {
  const times: number[] = [];
  const untilMs = performance.now() + INTERVAL_MS;
  const writer = async (): Promise<void> => {
    while (performance.now() < untilMs) {
      const beganMs = performance.now();
      await client.put(`key/${random(KEYS)}`, randomBytes(128).toString('hex'));
      times.push(performance.now() - beganMs);
      await setTimeout(10);
    }
  };
  await Promise.all([writer(), writer(), writer(), writer()]);
  return times.sort((a, b) => a - b)[Math.floor(0.99 * times.length)] as number;
}

describe.skipIf(lacks('rclone'))('backups to S3', { timeout: LOAD_MS + 900_000 }, () => {
  beforeAll(async () => {
    for (const [name, value] of Object.entries(ENV)) vi.stubEnv(name, value);
    folder = await mkdtemp(join(tmpdir(), 's3-'));
    await mkdir(join(folder, 'root/bucket'), { recursive: true });
    await writeFile(join(folder, 'key'), randomBytes(32).toString('hex'));
    const [port] = await freePorts(1);
    endpoint = `http://127.0.0.1:${port}`;
    const flags = [
      `--addr=127.0.0.1:${port}`,
      '--auth-key=tester,secret',
      '--config=/dev/null',
      `--cache-dir=${folder}/cache`,
    ];
    s3 = new ServerProcess('rclone', ['serve', 's3', ...flags, join(folder, 'root')]);
    s3.start();
    await waitUntil('rclone answers', () => fetch(endpoint));
  });

  afterAll(async () => {
    vi.unstubAllEnvs();
    await s3?.stop();
    await rm(folder, { recursive: true, force: true });
  });

  it(`restore any revision, although the member that makes them is killed (seed ${SEED})`, async () => {
    const place = placeOf('kills');
    const { cluster, client } = await startCluster([...place, `--backup-full-interval=${Math.ceil(LOAD_MS / 4)}ms`]);
    await statusWhen(client, 'the first backup', ({ lastGoodMs }) => lastGoodMs > 0);
    const [acks, samples, ages, stop] = [
      new Map<number, number>(),
      new Map<number, string[]>(),
      [0],
      new AbortController(),
    ];
    onTestFinished(() => stop.abort());
    const writing = write(client, acks, stop.signal);
    const kill = async (): Promise<void> => {
      const { memberName, lastGoodMs: before } = await statusWhen(client, 'a maker', ({ memberId }) => memberId !== 0);
      const { process } = cluster.member(memberName);
      await process.end('SIGKILL');
      const next = await statusWhen(
        client,
        'a successor',
        (now) => now.memberName !== memberName && now.lastGoodMs > before,
      );
      ages.push(next.lastGoodMs + next.ageMs - before);
      process.start();
      await process.answers(`${cluster.member(memberName).clientUrl}/health`);
    };
    // Up to the present revision: the history never has what the next backup needs.
    const compact = async () => client.compact(await revisionOf(client)).catch(() => undefined);
    const sample = () =>
      waitUntil('the keys at a revision that is not compacted', async () => {
        const revision = Math.max(2, (await revisionOf(client)) - random(20));
        return !samples.has(revision) && samples.set(revision, await keysAt(client, revision));
      });
    await Promise.all([spread(KILLS, kill), spread(Math.ceil(LOAD_MS / 20_000), compact), spread(SAMPLES, sample)]);

    await client.call(BackupService.methods.now, { changesOnly: true });
    await setTimeout(INTERVAL_MS + random(INTERVAL_MS));
    stop.abort();
    await writing;
    await Promise.all(cluster.members.map(({ process }) => process.end('SIGKILL')));
    for (const { dataDir } of cluster.members) await rm(dataDir, { recursive: true });

    const verified = await runCtl(['backup', 'verify', ...place]);
    expect(verified.code, verified.stdout + verified.stderr).toBe(0);
    const newest = await withRestored(place, async ({ revision }) => revision);
    const lostAtMs = [...acks].flatMap(([revision, atMs]) => (revision > newest ? atMs : []));
    const lostMs = (lostAtMs.at(-1) ?? 0) - (lostAtMs[0] ?? 0);
    console.log((await capture(['backup', 'list', ...place])).stdout);
    console.log(`${acks.size} writes, ${KILLS} kills; all machines destroyed: ${lostMs} ms of writes lost`);
    console.log(`the age of the last good backup at each takeover, ms: ${ages.slice(1).join(', ')}`);
    // One interval, and one upload on a busy machine.
    expect(lostMs).toBeLessThan(1.5 * INTERVAL_MS);

    for (const [revision, keys] of samples) {
      await withRestored([...place, `--to-revision=${revision}`], async ({ url, raisedRevision }) => {
        const restored = connect([url]);
        expect(await keysAt(restored, raisedRevision).finally(() => restored.close()), `revision ${revision}`).toEqual(
          keys,
        );
      });
    }
    console.log(`restored and equal: revisions ${[...samples.keys()].join(', ')}`);
    expect(samples.size).toBe(SAMPLES);
  });

  it('do not make puts much slower', async () => {
    const { client: on } = await startCluster(placeOf('latency'));
    const { client: off } = await startCluster([]);
    await statusWhen(on, 'the first backup', ({ lastGoodMs }) => lastGoodMs > 0);
    const p99s = new Map<Client, number[]>([on, off].map((client) => [client, []]));
    // The first pair warms up. Each turn lasts for one interval, so it has one upload.
    for (let pair = 0; pair <= PAIRS; pair++) {
      for (const client of pair % 2 === 0 ? [on, off] : [off, on]) p99s.get(client)?.push(await p99OfPuts(client));
    }
    const [withBackups = 0, without = 0] = [...p99s].map(([client, [, ...times]]) => {
      console.log(
        `p99 of puts with backups ${client === on ? 'on' : 'off'}, ms: ${times.map((ms) => ms.toFixed(1)).join(', ')}`,
      );
      return times.toSorted((a, b) => a - b)[PAIRS / 2];
    });
    expect(withBackups).toBeLessThan(2 * without + 5);
  });
});

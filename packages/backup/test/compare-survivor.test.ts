import { randomBytes } from 'node:crypto';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type Archive, type Owner, openStore } from '../src/index.js';
import { compareSurvivor, type SurvivorPosition } from '../src/making/compare-survivor.js';
import { NEXT_TIMELINE } from '../src/making/ledger.js';
import { type Cluster, newCluster } from './ledger.js';
import { newArchive } from './member.js';

const OTHER = 'd'.repeat(16);

async function positionOf(cluster: Cluster): Promise<SurvivorPosition> {
  const { ownerId, clusterId } = await cluster.owner();
  const { ledger, mvcc, index } = cluster;
  return {
    ownerId,
    clusterId,
    location: ledger.location,
    revision: mvcc.revision,
    committedIndex: index,
    losesRecords: false,
  };
}

/** A cluster with one key, and a survivor that has its backup. */
async function production() {
  const archive = await newArchive([randomBytes(32)]);
  const cluster = await newCluster();
  cluster.put('early', '');
  const writer = await cluster.backUp(archive);
  return { archive, cluster, writer, survivor: await positionOf(cluster) };
}

/** Another cluster starts the next timeline, and passes the revision of every survivor. */
async function continueWith(archive: Archive, ids: Partial<Owner>, fields = {}): Promise<Cluster> {
  const next = Object.assign(await newCluster(ids), fields);
  next.ledger.location = { url: archive.store.url, clusterId: OTHER, timeline: NEXT_TIMELINE, head: null };
  for (const key of 'abcdefgh') next.put(key, '');
  await next.backUp(archive);
  return next;
}

async function verdict(archive: Archive, survivor: SurvivorPosition): Promise<string> {
  const { mayLoseWrites, newerTimeline, findings } = await compareSurvivor(archive, survivor);
  return `${mayLoseWrites ? `refused for ${newerTimeline}` : 'allowed'}: ${findings.at(-1)}`;
}

test('a survivor that has the last backup is recovered, even if its commit index lags', async () => {
  const { archive, survivor } = await production();
  expect(await verdict(archive, survivor)).toMatch(/^allowed: not newer/);
  expect(await verdict(archive, { ...survivor, committedIndex: 0 })).toMatch(/^allowed: not newer/);
});

test('a later write is newer, also if its backup is lost', async () => {
  const { archive, cluster, writer, survivor } = await production();
  cluster.put('late', '');
  await writer.fullNow();
  expect(await verdict(archive, survivor)).toMatch(/^refused for 1: NEWER/);
  // This round writes the heartbeat.
  await writer.changesNow();
  const fulls = join(archive.folder, '000001/full');
  await rm(join(fulls, (await readdir(fulls)).sort().at(-1) as string));
  await rm(join(archive.folder, '000001/changes'), { recursive: true, force: true });
  expect(await verdict(archive, survivor)).toMatch(/^refused for 1: NEWER/);
});

test('a change without a revision may be newer, also than the longer log of a deposed leader', async () => {
  const { archive, cluster, writer, survivor } = await production();
  cluster.apply((mvcc) => mvcc.leaseGrant(7n, 60));
  await writer.changesNow();
  expect(await verdict(archive, survivor)).toMatch(/^refused for 1: may be newer/);
  expect(await verdict(archive, { ...survivor, revision: 100 })).toMatch(/^refused for 1: may be newer/);
});

test('a salvage may lose what the backups have', async () => {
  const { archive, survivor } = await production();
  expect(await verdict(archive, { ...survivor, losesRecords: true })).toMatch(/^refused for 1: may have keys/);
});

test('a location that is missing or empty shows nothing, unless the cluster has made no backup', async () => {
  const { archive, survivor } = await production();
  const [missing, empty] = [{ store: openStore(`file://${archive.folder}/absent`) }, await newArchive()];
  expect(await verdict(missing, survivor)).toMatch(/^refused .* not checked.* does not exist/);
  expect(await verdict(empty, survivor)).toMatch(/^refused .* not checked.* lacks the backup of revision 2/);
  expect(await verdict(empty, { ...survivor, location: null })).toMatch(/^allowed: .* has none/);
});

test('the backups of an earlier cluster with the same id are not newer', async () => {
  const { archive, survivor } = await production();
  const second = { ...survivor, ownerId: OTHER, location: null, revision: 1, committedIndex: 1 };
  expect(await verdict(archive, second)).toMatch(/^allowed: .* has none/);
});

test.each([
  ['recovered', { clusterId: OTHER }, {}, /^refused for 2: may be newer, from the later cluster/],
  ['restored', { clusterId: OTHER, ownerId: OTHER }, { bump: { from: 2, to: 2 } }, /^refused for 2: may be newer/],
  ['unrelated', { clusterId: OTHER, ownerId: OTHER }, {}, /^allowed: of the unrelated cluster/],
])('the later timeline of a cluster that is %s counts by its descent', async (_, ids, fields, expected) => {
  const { archive, survivor } = await production();
  const next = await continueWith(archive, ids, fields);
  expect(await verdict(archive, survivor)).toMatch(expected);
  expect(await verdict({ store: archive.store }, survivor), 'without the key').toMatch(/^refused for 2/);
  expect(await verdict(archive, await positionOf(next))).toMatch(/^allowed: not newer/);
});

test('a survivor that was recovered already can be recovered again', async () => {
  const { archive, cluster, writer, survivor } = await production();
  cluster.put('discarded', '');
  await writer.changesNow();
  expect(await verdict(archive, { ...survivor, clusterId: OTHER })).toMatch(/^allowed/);
});

test('a cluster that ran at the same time stops the recovery, but is not offered for a restore', async () => {
  const { archive, cluster, writer } = await production();
  await continueWith(archive, { clusterId: OTHER });
  cluster.put('later', '');
  await writer.fullNow();
  await writer.changesNow();
  const survivor = await positionOf(cluster);
  expect(await verdict(archive, survivor)).toMatch(/^refused for undefined: .*timeline 2 .*at the same time/);
  expect(await verdict(archive, { ...survivor, revision: 1 })).toMatch(/^refused for 1: /);
});

/**
 * The end of a run: production loses all disks three times, and `--backup-restore` brings it back. The operator sets the
 * flags for the first disaster, and never changes them.
 */
import { mkdir } from 'node:fs/promises';
import { BackupError } from '@understudy/backup';
import { newMemberRecord } from '@understudy/cluster/internal/tables';
import { ConfigError } from '@understudy/data-dir';
import { type Config, createLogger } from '@understudy/server';
import { bootstrapFromBackup } from '@understudy/server/internal';
import type { MemoryFiles } from '@understudy/store/testing';
import { afterCommand } from '../disasters/offline.js';
import { configAt, peerUrl } from '../machines/first-flags.js';
import { Random } from '../random.js';
import { Violation } from '../violation.js';
import { Auditor } from './auditor.js';
import { Bucket } from './bucket.js';
import type { Cluster } from './cluster.js';
import { differences, PARTS } from './contents.js';
import { History, type Moment } from './history.js';
import { TIME_PRECISION_MS } from './oracle.js';
import type { Site } from './site.js';
import { DELAY_MS } from './store-link.js';

const DISASTERS = 3;
const WORK_MS = 3_000;
/** A bootstrap would look for a `file:` URL on the system's disk. */
const URLS = { own: 's3://simulated/own', seed: 's3://simulated/seed' };
const logger = createLogger('simulated', 'silent', 'json');

export async function repeatDisasters(site: Site, firstAuditor: Auditor): Promise<void> {
  site.random = Random.of(site.setup.seed, 'disasters');
  let safeAtMs = await workAndFail(site, firstAuditor);
  // Late uploads still arrive.
  await site.run(DELAY_MS.late);
  const bootstrap = prepareRestores(site, firstAuditor.timelineOf(site.production));
  const auditor = new Auditor(site);
  for (let disaster = 1; disaster <= DISASTERS; disaster++) {
    const lost = site.production;
    site.injected('unattended-restore', `${lost.name}, disaster ${disaster}`);
    const disk = await bootstrap().catch((error: unknown) => acceptRefusal(site, error));
    if (disk === null) return;
    const restored = site.launch('production', { disks: [disk], history: new History() });
    await restored.fleet.until('the restored server starts', 60_000, () => restored.history.moments.length > 0);
    expectSuccessor(lost, restored, safeAtMs);
    site.count(`restores after disaster ${disaster}`);
    safeAtMs = await workAndFail(site, auditor);
  }
}

/** Resolves with a time before which the backups have every change. */
async function workAndFail(site: Site, auditor: Auditor): Promise<number> {
  await site.run(WORK_MS);
  const safeAtMs = site.clock.now - TIME_PRECISION_MS;
  await auditor.expectGood(site.production, 'backups-recover');
  await site.production.end();
  return safeAtMs;
}

/** For a restore by URL, the backups so far become the seed, and production gets an empty prefix. */
function prepareRestores(
  { archive, bucket, clock, setup }: Site,
  timeline: number | undefined,
): () => Promise<MemoryFiles> {
  const own = new Bucket(clock, URLS.own, bucket.objects);
  const seed = new Bucket(clock, URLS.seed, new Map(bucket.objects));
  const flags = [`--backup-url=${own.url}`, '--backup-restore=if-any', `--backup-restore-timeline=${timeline}`];
  if (setup.restoreBy === 'url') {
    bucket.objects.clear();
    flags.push(`--backup-restore-url=${seed.url}`);
  }
  const config = withKeys(configAt('m1', 'm1', flags), archive.keys ?? []);
  const environment = { openBackupStore: (url: string) => (url === own.url ? own : seed) };
  const plan = { memberId: 1, bootstrap: [newMemberRecord({ id: 1, name: 'm1', peerUrls: [peerUrl(1)] })] };
  return () =>
    afterCommand(async (dataDir) => {
      await mkdir(dataDir);
      await bootstrapFromBackup({ environment, logger }, { ...config, dataDir, policySettings: {} }, plan);
    });
}

/** A key file would be read from the system's disk. */
function withKeys({ backup = null, restoreSource = null }: Config, keys: readonly Uint8Array[]) {
  return { backup: backup && { ...backup, keys }, restoreSource: restoreSource && { ...restoreSource, keys } };
}

/** The wrong clocks of earlier rounds can make an old timeline seem to compete. */
function acceptRefusal(site: Site, error: unknown): null {
  if (!(error instanceof ConfigError)) throw error;
  const hasBranches = error.cause instanceof BackupError && error.cause.reason === 'branches';
  const hasFutureTimes = site.setup.restoreBy === 'timeline' && site.faults.has('clock-ahead');
  if (!hasBranches || !hasFutureTimes) throw new Violation('next-disaster', error.message);
  site.count('disasters that need the operator');
  return null;
}

function expectSuccessor(lost: Cluster, { history, name }: Cluster, safeAtMs: number): void {
  const first = history.moments[0] as Moment;
  const parts = PARTS.filter((part) => part !== 'revision');
  if (!lost.history.between(safeAtMs, Infinity).some((moment) => differences(first, moment, parts).length === 0)) {
    throw new Violation('next-disaster', `${name} lacks changes that ${lost.name} had backed up`);
  }
  if (first.revision <= lost.revision) {
    throw new Violation('next-disaster', `${name} starts at revision ${first.revision}, after ${lost.revision}`);
  }
}

/** What happens once in a round, to the cluster or to its backups, and what the operator does then. */
import { BackupError, verifyBackups } from '@understudy/backup';
import { BackupService } from '@understudy/protocol';
import { recovered } from '../disasters/offline.js';
import { withRealTimers } from '../machines/virtual-globals.js';
import { Violation } from '../violation.js';
import type { Auditor } from './auditor.js';
import type { Cluster, Image } from './cluster.js';
import { victims } from './hazards.js';
import { History } from './history.js';
import { INTERVAL_MS, type Incident } from './plan.js';
import { restoreDisks } from './restores.js';
import type { Site } from './site.js';

export interface Scene {
  readonly site: Site;
  readonly auditor: Auditor;
  /** The round has no hazard. */
  readonly isCalm: boolean;
  /** Ends the hazards early. Otherwise they end after the incident. */
  readonly endHazards: () => Promise<void>;
}

/** The writer lists its whole chain every 30 intervals. */
const NOTICES_LOSS_WITHIN_MS = 40 * INTERVAL_MS;
const COMMAND_MS = 15_000;
const FULL_BACKUP_ATTEMPTS = 5;
/** A drill that deletes by these settings would leave nothing of production's backups. */
const HASTY = { fullIntervalMs: 2_000, retentionMs: 1_000 };

export const PLAYS: Readonly<Record<Incident, (scene: Scene) => Promise<unknown>>> = {
  none: async () => undefined,
  crash,
  'clean-stop': cleanStop,
  'backup-now': (scene) => backUpNow(scene, scene.site.random.chance(0.5)),
  'lost-tail': loseTail,
  'lifecycle-expiry': expire,
  damage,
  drill,
  clone,
  'disks-set-back': setDisksBack,
  recover,
  disaster,
};

async function crash({ auditor, site }: Scene): Promise<void> {
  for (const machine of victims(site)) machine.kill({ power: site.random.chance(0.5) });
  await auditor.watch(site.random.below(6_000));
  site.production.start();
}

async function cleanStop({ auditor, isCalm, site }: Scene): Promise<void> {
  const { clock, production, random } = site;
  const stoppedAtMs = clock.now;
  for (const machine of random.shuffled(production.machines)) {
    machine.resume();
    machine.stop();
    await site.run(random.pick([0, 0, 300]));
  }
  await production.fleet.until('all servers exit', 60_000, () => production.machines.every(({ running }) => !running));
  if (isCalm) await auditor.expectCurrent(production, stoppedAtMs, 'clean-stop');
  production.start();
}

/** Resolves with whether it has succeeded. */
async function backUpNow({ auditor, site: { clock, production } }: Scene, changesOnly: boolean): Promise<boolean> {
  const askedAtMs = clock.now;
  const answer = await production.fleet.done(production.call(BackupService.methods.now, { changesOnly }, COMMAND_MS));
  if (answer !== null) await auditor.expectCurrent(production, askedAtMs, 'backup-now', answer.status?.timeline);
  return answer !== null;
}

/** The store fails over to a replica that is behind. */
async function loseTail(scene: Scene): Promise<void> {
  const { bucket, random } = scene.site;
  await lose(scene, [...bucket.objects.keys()].slice(-random.integer(1, 6)));
}

/** A rule of the bucket deletes the oldest objects: only the first, some, or all. */
async function expire(scene: Scene): Promise<void> {
  const { bucket, random } = scene.site;
  const { size } = bucket.objects;
  await lose(scene, [...bucket.objects.keys()].slice(0, random.pick([1, random.below(size), size - 2, size])));
}

async function lose({ auditor, site }: Scene, names: readonly string[]): Promise<void> {
  for (const name of names) site.bucket.objects.delete(name);
  site.tell(`lost: ${names.join(' ')}`);
  auditor.noteLoss(NOTICES_LOSS_WITHIN_MS);
}

/** The writer does not read old objects again. So `verify` must find the damage, and a full backup must repair it. */
async function damage(scene: Scene): Promise<void> {
  const { auditor, site } = scene;
  const { archive, bucket, random } = site;
  const backups = [...bucket.objects].filter(([name]) => /\/(full|changes)\//.test(name));
  const [name, { content }] = random.pick(backups.slice(-10));
  const at = random.below(random.pick([32, content.length]));
  content.writeUInt8(content.readUInt8(at) ^ (1 << random.below(8)), at);
  site.tell(`byte ${at} of ${name} is damaged`);
  auditor.noteLoss(Infinity);
  const { faults } = await withRealTimers(() => verifyBackups(archive));
  if (faults.length === 0) throw new Violation('verify', `byte ${at} of ${name} is damaged, but verify finds no fault`);
  await scene.endHazards();
  for (let attempt = 1; !(await backUpNow(scene, false)); attempt++) {
    if (attempt === FULL_BACKUP_ATTEMPTS) throw new Violation('backups-recover', 'no full backup succeeds');
    await auditor.watch(5_000);
  }
  auditor.noteLoss(0);
}

/** A restored cluster keeps production's `--backup-url`. */
async function drill(scene: Scene): Promise<void> {
  const { site } = scene;
  const image = await restoreProduction(scene, 1);
  await runBeside(scene, site.launch('drill', image, site.random.pick([HASTY, site.setup])));
}

/** Copies of all disks run in another network, from which they reach the store. */
async function clone(scene: Scene): Promise<void> {
  const { auditor, site } = scene;
  const image = site.production.takeImage();
  await auditor.watch(site.random.pick([0, 0, 500, 5_000]));
  await runBeside(scene, site.launch('clone', image));
}

async function runBeside(scene: Scene, other: Cluster): Promise<void> {
  const { auditor, site } = scene;
  if (site.random.chance(0.5)) await crash(scene);
  await auditor.watch(site.random.integer(2_000, 8_000));
  if (site.random.chance(0.5)) await other.end();
  await scene.endHazards();
  await auditor.expectGood(site.production, 'no-lockout');
  await auditor.testDefault();
  await other.end();
}

async function setDisksBack({ auditor, site }: Scene): Promise<void> {
  const image = site.production.takeImage();
  await auditor.watch(site.random.integer(500, 5_000));
  await site.production.end();
  const { links } = site.launch('production', image);
  // It may pass the index and the revision of its backups before it first sees them.
  for (const { faults } of links.values()) faults.add('store-outage');
  await auditor.watch(site.random.pick([0, 10_000]));
  for (const { faults } of links.values()) faults.clear();
}

/** `ctl recover` on a member that may be behind the backups. */
async function recover({ site }: Scene): Promise<void> {
  await site.production.end();
  const disk = await recovered(site.production.fleet.machine('m1'));
  site.launch('production', { disks: [disk], history: new History() });
}

/** All machines are lost, and production is restored from its backups. */
async function disaster(scene: Scene): Promise<void> {
  const { site } = scene;
  await site.production.end();
  site.launch('production', await restoreProduction(scene, site.setup.voters));
}

async function restoreProduction({ auditor, site }: Scene, voters: number): Promise<Image> {
  const image = await restoreDisks(site.archive, { timeline: auditor.timelineOf(site.production) }, voters);
  if (image instanceof BackupError) throw new Violation('backups-kept', `the restore is refused: ${image.message}`);
  return image;
}

/**
 * A seed is what a cluster first starts from, other than its own newest backup. The settings that name it outlive that
 * start, so the cluster's own prefix records its use: restoring it again would drop everything since.
 */
import { type Archive, listTimelines } from '../archive/archive.js';
import { readCatalog } from '../archive/catalog.js';
import { digestOf } from '../format/digest.js';
import { SEEDS, seedName, type Timeline } from '../format/names.js';
import { isReplacedBy } from '../restore/choose-branch.js';
import type { ObjectStore } from '../stores/object-store.js';
import { putMarker } from './claim-timeline.js';

type Place = Pick<ObjectStore, 'url' | 'endpoint'>;

export interface Seed {
  readonly store: Place;
  readonly timeline: number | undefined;
}

export type SeedUse =
  | { readonly kind: 'unused' | 'used' }
  /** No use is recorded, but the cluster of this timeline may have started from the seed. */
  | { readonly kind: 'unknown'; readonly timeline: Timeline };

export function isSamePlace(a: Place, b: Place): boolean {
  return a.url === b.url && a.endpoint === b.endpoint;
}

/** Reads only `own`, since a used seed may be gone. Throws BackupError. */
export async function findSeedUse(own: Archive, seed: Seed): Promise<SeedUse> {
  const newest = (await listTimelines(own)).at(-1);
  if (newest === undefined) return { kind: 'unused' };
  const records = await own.store.list(SEEDS, recordName(seed, 0));
  if (records.some(({ name }) => name <= recordName(seed, newest.number))) return { kind: 'used' };
  const timeline = isSamePlace(own.store, seed.store) ? await findSuccessor(own, seed) : newest;
  return timeline === undefined ? { kind: 'unused' } : { kind: 'unknown', timeline };
}

/** Call it before the new cluster runs. Throws BackupError. */
export async function recordSeedUse(own: Archive, seed: Seed): Promise<void> {
  await own.store.create?.();
  const next = ((await listTimelines(own)).at(-1)?.number ?? 0) + 1;
  await putMarker(own, recordName(seed, next));
}

/** A restored or recovered cluster that has replaced the seed's timeline. */
async function findSuccessor(own: Archive, seed: Seed): Promise<Timeline | undefined> {
  const catalog = (await readCatalog(own)).filter(({ backups }) => backups.length > 0);
  const source = catalog.find(({ timeline }) => timeline.number === seed.timeline);
  if (source === undefined) return undefined;
  return catalog.findLast((each) => isReplacedBy(source, each))?.timeline;
}

function recordName({ store, timeline = 0 }: Seed, firstTimeline: number): string {
  return seedName(digestOf(JSON.stringify([store.url, store.endpoint ?? '', timeline])), firstTimeline);
}

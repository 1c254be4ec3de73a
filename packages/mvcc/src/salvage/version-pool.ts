/**
 * Finds out which of the versions of several damaged copies made up one of them, the base. Its meta record settles most.
 * Two kinds are in doubt, and are chosen so that the sum comes out:
 *
 * - Garbage: compacted versions that the base may have removed already. Compaction removes them in key order.
 * - Ghosts: old versions that seem current only because their tombstone is compacted. They come from a copy that lags
 *   behind, or has lost their deletion. Ghosts with one cause are in the same copies.
 */
import type { StoreRecord } from '@understudy/store';
import { revisionKey } from '../records/record-key.js';
import { decodeMeta, type Meta } from '../records/state-record.js';
import { Field, PooledVersions } from './pooled-versions.js';

const ROWS_A_TURN = 32 * 1024;
// These limit the search.
const MAX_TARGETS = 16;
const MAX_GHOST_GROUPS = 8;
const MAX_SINGLE_GHOSTS = 512;

/** A set of versions whose count and sum were asked for. */
interface VersionChoice {
  readonly count: number;
  /** The low half of `RecordsSum`, so the caller has to verify the whole. */
  readonly sum: number;
  /** The store keys in order, with a bit for each copy that has the record. */
  versions(): Iterable<{ readonly key: Uint8Array; readonly holders: number }>;
}

interface Rows {
  readonly count: number;
  readonly sum: number;
  readonly lists: readonly (readonly number[])[];
}

interface Survey {
  /** These two are over all versions that the meta record allows. */
  count: number;
  sum: number;
  /** In the order of their removal. */
  readonly garbage: number[];
  /** The revisions at which the base may have been compacting. */
  readonly targets: number[];
  /** Possible ghosts, by their holders. */
  readonly ghosts: Map<number, number[]>;
}

export class VersionPool {
  private readonly pooled = new PooledVersions();
  private allHolders = 0;
  private visited = 0;

  /** `pause` is awaited between steps of long work. */
  constructor(
    private readonly prefix: number,
    private readonly pause: () => Promise<void>,
  ) {}

  /** Adds verified versions in the order of their store keys. `holders` has a bit for each copy with this one. */
  add(record: StoreRecord, holders: number): void {
    this.pooled.add(record, holders);
    this.allHolders |= holders;
  }

  /** `base` is the bit of the base. `wanted` has the acceptable sums for each number of versions. */
  async *choices(
    base: number,
    metaRecord: Uint8Array | null,
    wanted: ReadonlyMap<number, { has(sum: number): boolean }>,
  ): AsyncGenerator<VersionChoice> {
    const meta = metaRecord === null ? { revision: 0, compacted: -1, scrubbed: -1 } : decodeMeta(metaRecord);
    const survey = await this.survey(base, meta);
    const ghostSets = this.ghostSets(survey.ghosts);
    for await (const { rows, sums } of this.removalOrders(base, survey)) {
      for (const [count, accepted] of wanted) {
        for (const ghosts of ghostSets) {
          const removed = survey.count - ghosts.count - count;
          if (removed < 0 || removed > rows.length) continue;
          const sum = (survey.sum - ghosts.sum - (sums[removed] as number)) >>> 0;
          if (!accepted.has(sum)) continue;
          yield { count, sum, versions: () => this.without(meta, [...ghosts.lists, rows.slice(0, removed)]) };
        }
      }
    }
  }

  private allows({ revision, scrubbed }: Meta, row: number): boolean {
    return this.pooled.get(row, Field.main) <= revision && this.pooled.get(row, Field.droppedAt) > scrubbed;
  }

  private async survey(base: number, meta: Meta): Promise<Survey> {
    const survey: Survey = { count: 0, sum: 0, garbage: [], targets: [meta.compacted], ghosts: new Map() };
    for (const row of this.pooled.byKey()) {
      if (++this.visited % ROWS_A_TURN === 0) await this.pause();
      if (this.allows(meta, row)) this.classify(row, base, meta, survey);
    }
    return survey;
  }

  private classify(row: number, base: number, { compacted }: Meta, survey: Survey): void {
    const { pooled } = this;
    const { garbage, targets, ghosts } = survey;
    const holders = pooled.get(row, Field.holders);
    const droppedAt = pooled.get(row, Field.droppedAt);
    const isOldAndOpen = pooled.get(row, Field.isOpenEnded) === 1 && pooled.get(row, Field.main) < compacted;
    survey.count++;
    survey.sum = (survey.sum + pooled.get(row, Field.hash)) >>> 0;
    if (droppedAt <= compacted) {
      garbage.push(row);
      // A round that has passed this version and left it has a lower target.
      if ((holders & base) !== 0 && droppedAt <= (targets.at(-1) as number)) targets.push(droppedAt - 1);
    } else if (isOldAndOpen && holders !== this.allHolders) {
      if (!ghosts.has(holders)) ghosts.set(holders, []);
      ghosts.get(holders)?.push(row);
    }
  }

  /** The sets of versions that may be the ghosts; the empty one comes first. */
  private ghostSets(byHolders: Survey['ghosts']): Rows[] {
    const groups = [...byHolders.values()].sort((a, b) => a.length - b.length);
    const none: Rows = { count: 0, sum: 0, lists: [] };
    const sets = [none];
    for (const group of groups.slice(0, MAX_GHOST_GROUPS)) sets.push(...this.extend(sets, group));
    const singles = groups.flatMap((group) => group.slice(0, MAX_SINGLE_GHOSTS)).slice(0, MAX_SINGLE_GHOSTS);
    return sets.concat(singles.flatMap((row) => this.extend([none], [row])));
  }

  private extend(sets: readonly Rows[], rows: readonly number[]): Rows[] {
    const more = rows.reduce((sum, row) => (sum + this.pooled.get(row, Field.hash)) >>> 0, 0);
    return sets.map(({ count, sum, lists }) => ({
      count: count + rows.length,
      sum: sum + more,
      lists: [...lists, rows],
    }));
  }

  /** Lists of garbage of which the base may have removed a prefix, with the sum of each prefix. */
  private async *removalOrders(base: number, { garbage, targets }: Survey) {
    for (const bound of targets.slice(0, MAX_TARGETS)) {
      // The base may have lost deletions, and so have what it had removed.
      yield await this.removable(garbage, bound, 0);
      // It may also have lost the versions that show how low the target was.
      for (let target = bound, tries = 0; target >= 0 && tries < MAX_TARGETS; tries++) {
        const order = await this.removable(garbage, target, base);
        yield order;
        target = order.lastDroppedAt - 1;
      }
    }
  }

  /** The garbage that a round at `target` removes, except what the holders in `spared` have. */
  private async removable(garbage: readonly number[], target: number, spared: number) {
    const { pooled } = this;
    const rows: number[] = [];
    const sums = [0];
    let lastDroppedAt = 0;
    for (const [position, row] of garbage.entries()) {
      if (position % ROWS_A_TURN === 0) await this.pause();
      const droppedAt = pooled.get(row, Field.droppedAt);
      if (droppedAt > target || (pooled.get(row, Field.holders) & spared) !== 0) continue;
      lastDroppedAt = Math.max(lastDroppedAt, droppedAt);
      sums.push(((sums[rows.length] as number) + pooled.get(row, Field.hash)) >>> 0);
      rows.push(row);
    }
    return { rows, sums, lastDroppedAt };
  }

  private *without(meta: Meta, excluded: Rows['lists']): ReturnType<VersionChoice['versions']> {
    const { pooled } = this;
    const isExcluded = new Uint8Array(pooled.length);
    for (const rows of excluded) for (const row of rows) isExcluded[row] = 1;
    for (let row = 0; row < pooled.length; row++) {
      if (isExcluded[row] === 1 || !this.allows(meta, row)) continue;
      const key = revisionKey(this.prefix, pooled.get(row, Field.main), pooled.get(row, Field.sub));
      yield { key, holders: pooled.get(row, Field.holders) };
    }
  }
}

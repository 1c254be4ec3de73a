/** Checks that backups are parts of one history, by their digests. Objects without digests agree with any other. */
import { damaged } from '../backup-error.js';
import { RollingDigest } from '../format/digest.js';
import type { Backup } from '../format/names.js';
import type { BackupRecord } from '../format/records.js';

export class HistoryCheck {
  /** The revisions at which a backup ends. */
  readonly #ends: ReadonlySet<number>;
  /** For each backup that was read, its digests by revision. */
  readonly #digests = new Map<Backup, Map<number, string>>();

  constructor(backups: readonly Backup[]) {
    this.#ends = new Set(backups.map(({ revision }) => revision));
  }

  /** Passes the records on. Throws BackupError `damaged` if the changes do not lead from one digest to the other. */
  async *read(backup: Backup, batches: AsyncIterable<BackupRecord[]>): AsyncGenerator<BackupRecord[]> {
    const digests = new Map<number, string>();
    this.#digests.set(backup, digests);
    let rolling: RollingDigest | undefined;
    let end: string | undefined;
    for await (const records of batches) {
      for (const record of records) {
        if (record.kind === 'provenance') {
          const { start } = record.provenance;
          if (start !== undefined) rolling = new RollingDigest({ revision: backup.fromRevision, digest: start });
          end = record.provenance.end;
          if (end !== undefined) digests.set(backup.revision, end);
        }
        rolling?.add(record);
        if (rolling !== undefined && this.#ends.has(rolling.revision)) digests.set(rolling.revision, rolling.digest);
      }
      yield records;
    }
    if (rolling !== undefined && rolling.digest !== end)
      throw damaged(backup.name, 'its changes do not match its digest');
  }

  /** Describes the conflict, if two backups that were read differ at the last revision that both have. */
  conflict(a: Backup, b: Backup): string | null {
    const revision = Math.min(a.revision, b.revision);
    const [first, second] = [a, b].map((backup) => this.#digests.get(backup)?.get(revision));
    if (first === undefined || second === undefined || first === second) return null;
    return `${a.name} and ${b.name} have different histories at revision ${revision}`;
  }
}

/** Whether both have changes of the same revision. */
export function overlap(a: Backup, b: Backup): boolean {
  const areChanges = a !== b && a.kind === 'changes' && b.kind === 'changes';
  return areChanges && Math.max(a.fromRevision, b.fromRevision) < Math.min(a.revision, b.revision);
}

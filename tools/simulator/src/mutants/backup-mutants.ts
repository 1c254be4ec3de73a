/** Mistakes that make a backup restore something else than it says. */
import type { Mutant } from './mutant.js';

const BACKUPS: readonly Omit<Mutant, 'runs'>[] = [
  {
    name: 'revoked-lease-restored',
    mistake: 'a backup of changes omits the end of the leases with the highest ids',
    edits: [
      {
        file: 'packages/backup/src/making/cut.ts',
        find: 'for (const id of formerIds.subarray(former)) writer.lease(id, 0);',
        replace: '',
      },
    ],
  },
  {
    name: 'revision-kept',
    mistake: 'a restore or recovery keeps the revision, and so issues lost ones again',
    edits: [
      {
        file: 'packages/mvcc/src/history/recovered-revision.ts',
        find: 'if (bump === 0) return revision;',
        replace: 'if (!bump) return revision;',
      },
    ],
  },
  {
    name: 'users-at-next-poll',
    mistake: 'a change of users is recorded after the writes that follow it',
    edits: [
      {
        file: 'packages/backup/src/making/recent-changes.ts',
        find: 'if (this.#live === mvcc) this.#noteSettings(false);',
        replace: '',
      },
      {
        file: 'packages/backup/src/making/recent-changes.ts',
        find: 'this.#isUnordered = !hasVersion(this.#source, this.#settings);',
        replace: '',
      },
    ],
  },
  {
    name: 'missing-mount-starts-anew',
    mistake: 'a writer that finds none of its backups writes to the empty directory',
    edits: [
      {
        file: 'packages/backup/src/making/locate.ts',
        find: "throw new BackupError('not-found', text, { reason: 'missing' });",
        replace: '',
      },
    ],
  },
  {
    name: 'newest-branch-wins',
    mistake: 'a restore takes the timeline of a drill without asking',
    edits: [
      {
        file: 'packages/backup/src/restore/choose-branch.ts',
        find: 'if (conflict !== null) throw',
        replace: 'if (false) throw',
      },
    ],
  },
  {
    name: 'seed-restored-again',
    mistake: "every disaster restores the source that the flags name, and not the cluster's own backups",
    edits: [
      {
        file: 'apps/server/src/bootstrap/sources/backup-choice.ts',
        find: 'await findSeedUse(own, named)',
        replace: 'null',
      },
    ],
  },
];

export const BACKUP_MUTANTS: readonly Mutant[] = BACKUPS.map((mutant) => ({ ...mutant, runs: 'backups' }));

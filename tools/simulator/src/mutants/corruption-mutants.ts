/** Mistakes in the handling of corrupt states, and of readers that overlap. */
import type { Mutant } from './mutant.js';

const CORRUPTION: readonly Omit<Mutant, 'runs'>[] = [
  {
    name: 'export-unverified',
    mistake: 'cursors pass corrupt records on, to snapshots, backups and watches',
    edits: [
      {
        file: 'packages/state-machine/src/store/value-store.ts',
        find: 'if (faults.every((fault) => fault === null)) return records;',
        replace: 'if (faults) return records;',
      },
    ],
  },
  {
    name: 'export-without-sum',
    mistake: 'a snapshot or a backup ends well although records are missing',
    edits: [
      {
        file: 'packages/state-machine/src/database/verified-view.ts',
        find: '? check.fault() : null',
        replace: '? null : null',
      },
    ],
  },
  {
    name: 'finding-without-repair',
    mistake: 'a corrupt record is reported, and not fetched',
    edits: [
      { file: 'packages/state-machine/src/integrity/self-repair.ts', find: 'this.#records.start();', replace: ';' },
    ],
  },
  {
    name: 'no-scrubber',
    mistake: 'corruption that no read meets stays',
    edits: [
      {
        file: 'packages/state-machine/src/integrity/self-repair.ts',
        find: 'if (scrubIntervalMs > 0)',
        replace: 'if (false)',
      },
    ],
  },
  {
    name: 'damaged-state-deleted',
    mistake: 'a start deletes a damaged state because peers are listed',
    edits: [
      {
        file: 'packages/state-machine/src/database/open-or-reset.ts',
        find: 'await directory.startOver();',
        replace: 'await directory.startOver(); await directory.discardDamaged();',
      },
    ],
  },
  {
    name: 'applied-damage-cuts-log',
    mistake: 'a start gives up all entries after a damaged one that the state contains',
    edits: [
      {
        file: 'packages/wal-level/src/checks/scan-applied.ts',
        find: 'if (applied === undefined) {',
        replace: 'if (true) {',
      },
    ],
  },
  {
    name: 'compaction-waits-for-all',
    mistake: 'compaction waits for a moment without any reader',
    edits: [
      {
        file: 'packages/mvcc/src/state/pins.ts',
        find: 'let oldest = Number.POSITIVE_INFINITY;',
        replace: 'let oldest = this.size > 0 ? -1 : Number.POSITIVE_INFINITY;',
      },
    ],
  },
  {
    name: 'lag-is-difference',
    mistake: 'a member that has applied fewer entries counts as one that differs',
    edits: [
      {
        file: 'apps/server/src/integrity/verdicts.ts',
        find: 'from.index <= to.index && (from.revision',
        replace: '(from.revision',
      },
    ],
  },
  {
    name: 'outvoted-serves',
    mistake: 'a member that is outvoted goes on serving its own data',
    edits: [{ file: 'apps/server/src/member/health/detectors.ts', find: ' || member.isOutvoted', replace: '' }],
  },
  {
    name: 'outvoted-keeps-log',
    mistake: 'a member that is outvoted replaces its state, and keeps the entry that made it differ',
    edits: [
      {
        file: 'apps/server/src/integrity/replace-outvoted.ts',
        find: 'await promisify(log.compact).call(log, verdict.index);',
        replace: '',
      },
    ],
  },
];

export const CORRUPTION_MUTANTS: readonly Mutant[] = CORRUPTION.map((mutant) => ({ ...mutant, runs: 'corruption' }));

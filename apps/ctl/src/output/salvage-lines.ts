// What `recover --salvage` loses, for people.
import type { Survivor } from '@understudy/data-dir';
import { quoted } from './byte-text.js';

export function salvageLines(salvage: NonNullable<Survivor['salvage']>): string[] {
  const { keys, records, unaccounted, replayedEntries, areTablesInDoubt, isAuthEnabled, originals } = salvage;
  const { doubtful = [], isRootLocked } = salvage;
  const count =
    unaccounted > 0 || replayedEntries === null ? `UNKNOWN, of which ${keys.length} can be named` : keys.length;
  const lines = [
    `the state is damaged, and only its intact records are kept; lost keys: ${count}`,
    'prefer a survivor that needs no salvage, even if its log ends a little earlier',
    ...keys.map(({ key, isGuessed }) => `lost key: ${quoted(key)}${isGuessed ? ' (?)' : ''}`),
    keys.some(({ isGuessed }) => isGuessed) &&
      '(?) the name is from the corrupt record; if it is garbled, the real key is missing or has an older value',
    ...records.map(({ kind, name }) =>
      kind === 'lease'
        ? `lost lease: ${Buffer.from(name).toString('hex')}; its keys no longer expire`
        : `lost ${kind}: ${quoted(name)}`,
    ),
    unaccounted > 0 &&
      `lost records without a name: at least ${unaccounted}; their keys may be missing, have an older value, or be back after a deletion`,
    replayedEntries === null &&
      `lost: all writes after revision ${salvage.intactRevision}, since the log does not continue from there`,
    (replayedEntries ?? 0) > 0 && `entries applied again: ${replayedEntries}`,
    doubtful.length > 0 &&
      'their conditional writes may have other results than were acknowledged; check these keys afterwards:',
    ...doubtful.map(({ key, rangeEnd }) =>
      rangeEnd.length === 0 ? `doubtful key: ${quoted(key)}` : `doubtful range: ${quoted(key)} to ${quoted(rangeEnd)}`,
    ),
    areTablesInDoubt && 'the records of members, policy and standbys cannot be verified: check them afterwards',
    'lost: all history; the revision is raised and compacted, so watchers have to list again',
    `authentication is ${isAuthEnabled ? 'enabled' : 'disabled'} afterwards`,
    isRootLocked &&
      "lost: root's password; start the server once with --initial-root-password-file and --reset-root-password",
    `the damaged state is kept in ${originals} until you delete it`,
  ];
  return lines.filter((line) => line !== false);
}

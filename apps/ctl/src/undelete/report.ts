// The result of an undelete, as lines or as JSON. It is made piece by piece, since it may name any number of keys.
import { hexEscaped, quoted } from '../output/byte-text.js';
import type { Pieces } from '../output/piece-writer.js';
import { counted } from '../snapshots/summary.js';
import type { KeyTable, Outcome } from './key-table.js';

export interface OldState {
  readonly revision: number;
  /** Where the values are from. */
  readonly source: 'history' | 'backups';
  /** Whether any of the keys existed then. */
  readonly hasKeys: boolean;
}

/** Null for the outcomes that the summary covers, or that were reported when they happened. */
const LINES: Readonly<Record<Outcome, ((key: string) => string) | null>> = {
  restorable: (key) => `would restore ${key}`,
  restored: null,
  present: null,
  revived: null,
  leased: (key) => `skipped ${key}: it had a lease`,
  rewritten: (key) => `skipped ${key}: it was written again after its delete`,
  'too-large': (key) => `skipped ${key}: it is too large for a transaction`,
};

export function keyText(key: Uint8Array, isHex: boolean): string {
  return isHex ? hexEscaped(key) : quoted(key);
}

export function* reportLines(table: KeyTable, old: OldState, flags: { isDryRun: boolean; isHex: boolean }): Pieces {
  for (const { key, outcome } of table.outcomes()) {
    const line = LINES[outcome]?.(keyText(key, flags.isHex));
    if (line !== undefined) yield `${line}\n`;
  }
  yield `${summaryOf(table, old, flags.isDryRun)}\n`;
}

function summaryOf(table: KeyTable, { revision, source, hasKeys }: OldState, isDryRun: boolean): string {
  if (!hasKeys) {
    return `Nothing to restore: revision ${revision} has no such key. Name a moment before the delete, and add --prefix for the keys under a prefix`;
  }
  if (table.count() === 0) return `Nothing to restore: none of these keys was deleted after revision ${revision}`;
  const { restored, skipped, present } = totalsOf(table);
  const what = `${counted(restored, 'key')} of revision ${revision} from the ${source}`;
  const back = present === 0 ? '' : `; ${present} ${present === 1 ? 'is' : 'are'} back already`;
  return isDryRun
    ? `Would restore ${what}, and skip ${skipped}${back}`
    : `Restored ${what}, and skipped ${skipped}${back}`;
}

export function* reportJson(table: KeyTable, { revision, source }: OldState, isDryRun: boolean): Pieces {
  const fields = JSON.stringify({ revision, source, dry_run: isDryRun, ...totalsOf(table) });
  yield `${fields.slice(0, -1)},"keys":[`;
  let separator = '';
  for (const { key, outcome } of table.outcomes()) {
    yield separator + JSON.stringify({ key: Buffer.from(key).toString('base64'), outcome });
    separator = ',';
  }
  yield ']}\n';
}

/** In a dry run, `restored` counts the keys that would be. */
function totalsOf(table: KeyTable): { restored: number; skipped: number; present: number } {
  const skipped = table.count('leased') + table.count('rewritten') + table.count('too-large');
  const present = table.count('present');
  return { restored: table.count() - skipped - present, skipped, present };
}

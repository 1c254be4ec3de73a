/**
 * Shows that a killed member has an entry in its log that its state on disk lacks. It searches the files for a text that only
 * this entry contains, so it depends on no code that reads their formats.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { nameOf, VOTERS } from './addresses.js';

/** To be written just before the machine is killed. */
export function lastWordsOf(machine: number): string {
  return `the-last-entry-of-${nameOf(machine)}`;
}

/** The voters in `folder` whose last words are in their log, and not in their state. */
export function votersWithUnappliedEntries(folder: string): number[] {
  return VOTERS.filter((machine) => {
    const has = (part: string): boolean =>
      filesWith(join(folder, nameOf(machine), 'member', part), lastWordsOf(machine)).length > 0;
    return has('wal') && !has('state');
  });
}

export function filesWith(folder: string, text: string): string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((file) => readFileSync(file).includes(text));
}

// undelete: puts back the keys that existed at a revision or a time, and are absent now.
import type { KeyRange } from '@understudy/client';
import type { Command } from 'commander';
import { addArchiveFlags } from '../backups/archive-flags.js';
import { parseTime, timeText } from '../backups/time-argument.js';
import { badArgs } from '../exit-code.js';
import { atLeast } from '../number-argument.js';
import { MAX_PART_BYTES } from '../range-parts.js';
import { type RunContext, withClient } from '../run-context.js';
import type { Moment } from '../undelete/from-backups.js';
import { addRangeFlags, type RangeFlags, rangeOf, utf8Bytes } from './kv-flags.js';
import { wantsJson } from './wants-json.js';

interface UndeleteFlags extends RangeFlags {
  rev?: number;
  toTime?: number;
  dryRun?: boolean;
}

const HELP = `
It never overwrites or deletes a key. It skips and lists keys that had a lease, and keys that were written again after
their delete. So you can repeat it after an interruption. It reads the cluster's history, and the backups if that is
compacted. --to-time always needs the backups, since the history has no times.

Example:
  ctl undelete jobs/ --prefix --rev 5119 --dry-run
`;

export function addUndeleteCommand(program: Command, context: RunContext): void {
  const command = program
    .command('undelete')
    .description('put deleted keys back, from the history or the backups')
    .argument('[words...]')
    .usage('[options] <key> [range_end]');
  addRangeFlags(command)
    .option('--rev <revision>', 'the keys of this revision: the last one before the delete', atLeast(1, 'rev'))
    .option('--to-time <time>', 'the keys of this time, as 2031-05-17T14:30:00Z', parseTime)
    .option('--dry-run', 'only list the keys');
  addArchiveFlags(command).addHelpText('after', HELP);
  command.action(async (words: string[], flags: UndeleteFlags) => {
    const request = {
      keys: keysOf(words, flags),
      moment: momentOf(flags),
      isDryRun: flags.dryRun === true,
      isJson: wantsJson(command, context.io),
    };
    // Loads SQLite, which no other command needs.
    const { undelete } = await import('../undelete/undelete.js');
    await withClient(context, command, (scope) => undelete({ ...scope, command, io: context.io }, request), {
      maxAnswerBytes: MAX_PART_BYTES,
    });
  });
}

function keysOf(words: readonly string[], flags: RangeFlags): KeyRange {
  const { key, rangeEnd } = rangeOf('undelete', words, flags, utf8Bytes);
  if (key.length === 0) throw badArgs('the key is empty; for all keys, add --prefix');
  return rangeEnd.length === 0 ? { key } : { from: key, to: rangeEnd };
}

function momentOf({ rev, toTime }: UndeleteFlags): Moment {
  if (rev !== undefined && toTime !== undefined) throw badArgs('give --rev or --to-time, not both');
  if (rev !== undefined) return { revision: rev };
  if (toTime === undefined) {
    throw badArgs(
      'undelete command needs --rev or --to-time, from before the delete; "ctl events" lists large deletes',
    );
  }
  if (toTime > Date.now()) throw badArgs(`--to-time: ${timeText(toTime)} is in the future`);
  return { timeMs: toTime };
}

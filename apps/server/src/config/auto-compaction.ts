/** The flags for automatic compaction. */
import { ConfigError } from '@understudy/data-dir';
import type { FilledOptions } from './defaults.js';
import { parseDurationMs } from './duration.js';
import { parseInteger } from './flags/flag.js';

export type AutoCompaction =
  | { readonly mode: 'off' }
  | { readonly mode: 'periodic'; readonly retentionMs: number }
  | { readonly mode: 'revision'; readonly retentionRevisions: number };

export function autoCompaction(options: FilledOptions): AutoCompaction {
  const { autoCompactionMode: mode, autoCompactionRetention: text } = options;
  if (parseDurationMs(text, 1) === 0) return { mode: 'off' };
  if (mode === 'revision') {
    const retentionRevisions = parseInteger(text);
    if (retentionRevisions === null || retentionRevisions <= 0) {
      throw ConfigError.forFlag('auto-compaction-retention', `"${text}" is not a number of revisions`);
    }
    return { mode: 'revision', retentionRevisions };
  }
  const retentionMs = parseDurationMs(text, 3_600_000);
  if (retentionMs === null || retentionMs <= 0) {
    throw ConfigError.forFlag('auto-compaction-retention', `"${text}" is not a duration; write 1 (hour), 30m or 90s`);
  }
  return { mode: 'periodic', retentionMs };
}

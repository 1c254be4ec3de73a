/** Downloads the chain to a state, and checks that it is intact and of one history. */
import { type Archive, isFaultOfObject } from '../archive/archive.js';
import type { ListedTimeline } from '../archive/catalog.js';
import { BackupError } from '../backup-error.js';
import { verifyContent } from '../format/content.js';
import type { Backup } from '../format/names.js';
import type { RevisionBump } from '../format/notes.js';
import { readRecords } from '../format/records.js';
import { skippedWritesWarning } from './choose-branch.js';
import { type ChosenChain, chooseChain, type RestoreTarget } from './choose-chain.js';
import { HistoryCheck, overlap } from './history-check.js';
import { isoTime } from './iso-time.js';
import type { Replay } from './replay.js';
import type { Spool } from './spool.js';

export interface Transfer {
  /** Called during the download. */
  readonly onProgress?: (bytes: number, totalBytes: number) => void;
  readonly signal?: AbortSignal | undefined;
}

/** Yields the records of the versions in a chain that was fetched. */
export async function* replayChain(
  replay: Replay,
  chain: readonly Backup[],
  spool: Spool,
  signal: AbortSignal | undefined,
): AsyncGenerator<readonly Uint8Array[]> {
  for (const backup of chain) {
    yield* replay.read(backup, readRecords(backup.name, spool.content(backup, signal)), backup === chain.at(-1));
  }
}

/**
 * Fetches a chain, and has it replayed by `read`, which also verifies its full backup. If a backup is damaged or of
 * another history, it looks for another chain to the same target.
 */
export async function fetchChain<Read>(
  { store, keys = [] }: Archive,
  listed: readonly ListedTimeline[],
  spool: Spool,
  options: RestoreTarget & Transfer,
  read: (chain: readonly Backup[]) => Promise<Read>,
): Promise<ChosenChain & Read & { fork: string | null; warnings: string[] }> {
  const faults = new Map<string, BackupError>();
  for (;;) {
    const chosen = chooseAround(store.url, listed, options, faults);
    const found = await spool.fetch(chosen.chain, options.onProgress ?? (() => undefined), options.signal);
    for (const [name, fault] of found) faults.set(name, fault);
    if (found.size > 0) continue;
    try {
      const { broken, fork } = await compareHistories(chosen, spool, options.signal);
      if (broken !== null) {
        faults.set(...broken);
        continue;
      }
      const result = await read(chosen.chain);
      const warnings = [...faults.values()].map(({ message }) => `${message}; other backups were used in its place`);
      const plain = keys.length === 0 ? undefined : chosen.chain.find(({ name }) => spool.unencrypted.has(name));
      if (plain !== undefined) warnings.push(`${plain.name} is not encrypted, so the key does not prove who wrote it`);
      return {
        ...chosen,
        ...result,
        fork,
        warnings: [...(await timelineWarnings(chosen, spool, options)), ...warnings],
      };
    } catch (error) {
      const full = chosen.chain[0] as Backup;
      const fault = isFaultOfObject(error) ? await faultOfContent(full, spool, options.signal) : null;
      if (fault === null) throw error;
      faults.set(full.name, fault);
    }
  }
}

/** Null if the content is intact. */
async function faultOfContent(backup: Backup, spool: Spool, signal?: AbortSignal): Promise<BackupError | null> {
  try {
    await verifyContent(backup, spool.content(backup, signal));
    return null;
  } catch (error) {
    if (isFaultOfObject(error)) return error;
    throw error;
  }
}

/** Where writes may be that the chosen timeline lacks. */
async function timelineWarnings(
  chosen: ChosenChain,
  spool: Spool,
  { revision, timeMs, signal }: RestoreTarget & Transfer,
): Promise<string[]> {
  const { timeline, chain, previous, heartbeat, lastAliveMs } = chosen;
  const warnings = previous
    ? skippedWritesWarning(chosen, previous, await bumpIn(chain[0] as Backup, spool, signal))
    : [];
  // A cluster cannot mark the store that it has left: a test copy with its own URL would mark production's.
  if ((revision ?? timeMs) === undefined && heartbeat?.isFinal && heartbeat.timeMs === lastAliveMs) {
    warnings.push(
      `timeline ${timeline.number} ends with a shutdown at ${isoTime(lastAliveMs)}; if the cluster was restarted with another backup URL, its newer backups are there`,
    );
  }
  return warnings;
}

async function bumpIn(full: Backup, spool: Spool, signal: AbortSignal | undefined): Promise<RevisionBump | undefined> {
  for await (const [first] of readRecords(full.name, spool.content(full, signal))) {
    return first?.kind === 'provenance' ? first.provenance.bump : undefined;
  }
  return undefined;
}

/** `broken` is a backup that the next in the chain does not continue. `fork` describes a rival of the chain's end. */
export async function compareHistories(
  { chain, backups }: Pick<ChosenChain, 'chain' | 'backups'>,
  spool: Spool,
  signal: AbortSignal | undefined,
): Promise<{ broken: [name: string, BackupError] | null; fork: string | null }> {
  const last = chain.at(-1) as Backup;
  const siblings = backups.filter((each) => overlap(each, last) && !chain.includes(each));
  const unreadable = await spool.fetch(siblings, () => undefined, signal);
  const compared = [...chain, ...siblings.filter(({ name }) => !unreadable.has(name))];
  const history = new HistoryCheck(compared);
  for (const backup of compared) {
    for await (const _records of history.read(backup, readRecords(backup.name, spool.content(backup, signal)))) {
      if (backup.kind === 'full') break;
    }
  }
  for (const [at, backup] of chain.slice(0, -1).entries()) {
    const conflict = history.conflict(backup, chain[at + 1] as Backup);
    if (conflict !== null) return { broken: [backup.name, new BackupError('damaged', conflict)], fork: null };
  }
  const [conflict] = siblings.flatMap((sibling) => history.conflict(last, sibling) ?? []);
  return {
    broken: null,
    fork: conflict ? `${conflict}; the first is restored, and may be from a copy of the cluster` : null,
  };
}

function chooseAround(
  url: string,
  listed: readonly ListedTimeline[],
  target: RestoreTarget,
  faults: ReadonlyMap<string, BackupError>,
): ChosenChain {
  try {
    return chooseChain(url, listed, target, new Set(faults.keys()));
  } catch (cause) {
    const [first] = faults.values();
    if (first === undefined) throw cause;
    throw new BackupError(
      first.code === 'not-found' ? 'damaged' : first.code,
      `${first.message}. Without it, ${(cause as Error).message}`,
      { cause },
    );
  }
}

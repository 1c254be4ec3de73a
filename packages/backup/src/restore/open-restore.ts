/** Makes a snapshot file of a past state from a chain of backups. It does not change the backups. */
import { tmpdir } from 'node:os';
import { recoveredRevision } from '@understudy/mvcc';
import { packVersions, surveyVersions } from '@understudy/mvcc/internal';
import { type Archive, checkKeys, isFaultOfObject } from '../archive/archive.js';
import { type ListedTimeline, readCatalog } from '../archive/catalog.js';
import { BackupError } from '../backup-error.js';
import type { Point, Timeline } from '../format/names.js';
import type { AuthContent, Policy } from '../format/records.js';
import { isReplacedBy } from './choose-branch.js';
import type { ChosenChain, RestoreTarget } from './choose-chain.js';
import { fetchChain, replayChain } from './fetch-chain.js';
import { Replay } from './replay.js';
import { revokedAccess } from './revoked-access.js';
import { Spool } from './spool.js';
import { settingsWarning, timeWarning } from './uncertainty.js';

export interface RestoreOptions extends RestoreTarget {
  /**
   * The revision rises above every backup and to a floor from the clock, by at least this much, and the history is
   * compacted. 0 keeps the revision and the history.
   */
  readonly bumpRevision?: number | undefined;
  /**
   * Leaves the raise to `restoreSnapshot` of `@understudy/data-dir`, which needs `highestRevision` for it. The snapshot
   * then does not depend on the clock, so several members can each make their own. Default false.
   */
  readonly defersRaise?: boolean | undefined;
  /**
   * Which users, passwords and roles an earlier state gets, and whether it has authentication enabled. The first two
   * values also read the newest backup.
   * - `unless-revoked` (the default): its own, but it fails if they allow something that the newest backup does not
   * - `newest`: those of the newest backup
   * - `earlier`: its own
   */
  readonly access?: 'earlier' | 'newest' | 'unless-revoked' | undefined;
  /** For a temporary copy of the chain, as large as that is in the store. Default: the system's. */
  readonly temporaryFolder?: string | undefined;
  /** Called during the download. */
  readonly onProgress?: (bytes: number, totalBytes: number) => void;
  readonly signal?: AbortSignal | undefined;
}

export interface Restore {
  /** The one that it is from. */
  readonly timeline: Timeline;
  /** The revision that the cluster had in this state, and its time in milliseconds since 1970. */
  readonly revision: number;
  readonly timeMs: number;
  /** The revision of the snapshot. */
  readonly raisedRevision: number;
  /** The highest revision of any backup under the prefix. */
  readonly highestRevision: number;
  readonly keys: number;
  readonly leases: number;
  readonly users: number;
  readonly authEnabled: boolean;
  /** Null if the cluster had none. */
  readonly policy: Policy | null;
  /**
   * What the backups cannot vouch for; empty if the state is exact. Each has a warning.
   * - `time`: that this is the state of the requested time
   * - `settings`: that users, roles and the policy are those of this revision
   * - `leases`: the TTLs of some leases
   * - `history`: that its last changes are the cluster's, and not those of a copy that wrote to the same timeline
   */
  readonly unknown: readonly ('time' | 'settings' | 'leases' | 'history')[];
  /** Also about other timelines, damaged backups that were not needed, and backups that are not encrypted despite keys. */
  readonly warnings: readonly string[];
  /** A snapshot file of `@understudy/mvcc`. The same state and `raisedRevision` give the same bytes. */
  snapshot(): AsyncIterable<Uint8Array>;
  /** Frees the temporary copy. */
  close(): Promise<void>;
}

/** In seconds, for a lease that had ended before any backup saw it. */
const UNKNOWN_TTL = 60;

/** Downloads and checks everything that the state needs. Throws BackupError. */
export async function openRestore(archive: Archive, options: RestoreOptions = {}): Promise<Restore> {
  checkKeys(archive);
  checkOptions(options);
  const { signal } = options;
  const listed = await readCatalog(archive, signal);
  const spool = await Spool.open(archive, options.temporaryFolder ?? tmpdir());
  try {
    const chosen = await fetchChain(archive, listed, spool, options, async (fetched) => {
      const replay = new Replay(options);
      return { state: replay, live: await surveyVersions(replayChain(replay, fetched, spool, signal), Infinity) };
    });
    const { timeline, chain, state, live } = chosen;
    const history = () => replayChain(new Replay(options, { isChecked: true }), chain, spool, signal);
    const access = await chooseAccess(
      state.access,
      () => newestAccess(archive, listed, chosen, spool, options),
      options,
    );
    const highestRevision = highestRevisionOf(listed);
    const revision = options.defersRaise ? state.revision : raisedRevision(state.revision, highestRevision, options);
    const keepsHistory = options.bumpRevision === 0;
    const compactRevision = keepsHistory ? state.compactRevision : revision;
    const { compact, sum } = keepsHistory ? await surveyVersions(history(), compactRevision) : live;
    const { leases, warning: leaseWarning } = leasesOf(state, live.leasesInUse);
    const content = { revision, compactRevision, leases, ...access };
    const doubts = {
      time: timeWarning(state, chosen),
      settings: settingsWarning(state, access === state.access),
      leases: leaseWarning,
      history: chosen.fork,
    };
    const unknown = (['time', 'settings', 'leases', 'history'] as const).filter((aspect) => doubts[aspect] !== null);
    const warnings = [...chosen.warnings, ...Object.values(doubts).flatMap((text) => text ?? [])];
    return {
      ...{ timeline, revision: state.revision, timeMs: state.timeMs, raisedRevision: revision, policy: state.policy },
      ...{ keys: live.keys, leases: content.leases.length, users: access.users.length },
      ...{ authEnabled: access.authEnabled, highestRevision, unknown, warnings },
      snapshot: () => packVersions(content, compact(history()), sum),
      close: () => spool.close(),
    };
  } catch (error) {
    await spool.close();
    throw error;
  }
}

function checkOptions(options: RestoreOptions): void {
  for (const name of ['revision', 'timeMs', 'timeline', 'bumpRevision'] as const) {
    const { [name]: value = 0 } = options;
    if (!Number.isSafeInteger(value) || value < 0) {
      throw new BackupError('invalid', `${name} must be a whole number that is not negative; it is ${value}`);
    }
  }
  if (options.revision !== undefined && options.timeMs !== undefined) {
    throw new BackupError('invalid', 'give a revision or a time, not both');
  }
  if (![undefined, 'earlier', 'newest', 'unless-revoked'].includes(options.access)) {
    throw new BackupError('invalid', `access must be earlier, newest or unless-revoked; it is ${options.access}`);
  }
}

async function chooseAccess(
  own: AuthContent,
  readNewest: () => Promise<AuthContent | null>,
  { access = 'unless-revoked' }: RestoreOptions,
): Promise<AuthContent> {
  if (access === 'earlier') return own;
  const newest = (await readNewest()) ?? own;
  if (access === 'newest') return newest;
  const revoked = revokedAccess(own, newest);
  if (revoked.length === 0) return own;
  const text = `the restore would bring back what the newest backup no longer has: ${revoked.join(', ')}`;
  throw new BackupError('invalid', text, { reason: 'revoked-access' });
}

/** Null if the newest state is the one that is restored. A timeline that the caller has named has no rivals. */
async function newestAccess(
  archive: Archive,
  listed: readonly ListedTimeline[],
  chosen: ChosenChain,
  spool: Spool,
  { revision, timeMs, timeline, ...transfer }: RestoreOptions,
): Promise<AuthContent | null> {
  const candidates = listed.filter(
    (each) => (timeline ?? each.timeline.number) === each.timeline.number || isReplacedBy(chosen, each),
  );
  if ((revision ?? timeMs) === undefined && (timeline === undefined || candidates.length === 1)) return null;
  try {
    const { access } = await fetchChain(archive, candidates, spool, transfer, async (chain) => {
      const newest = new Replay({});
      for await (const _versions of replayChain(newest, chain, spool, transfer.signal));
      return { access: newest.access };
    });
    return access;
  } catch (cause) {
    // If the successors of a named timeline compete, no further flag chooses among them.
    const hasRivals = timeline !== undefined && (cause as BackupError).reason === 'branches';
    if (!hasRivals && !isFaultOfObject(cause)) throw cause;
    const { code, message } = cause as BackupError;
    const text = `the restore might bring back revoked users, passwords or permissions, since the newest backup cannot be read: ${message}`;
    throw new BackupError(code, text, { cause, reason: 'unknown-access' });
  }
}

/** A heartbeat proves later writes even if those cannot be restored. */
function highestRevisionOf(listed: readonly ListedTimeline[]): number {
  const points = listed.flatMap(({ backups, heartbeat }): readonly Point[] =>
    heartbeat ? [...backups, heartbeat] : backups,
  );
  return points.reduce((most, { revision }) => Math.max(most, revision), 0);
}

function raisedRevision(revision: number, highestRevision: number, { bumpRevision }: RestoreOptions): number {
  try {
    return recoveredRevision(revision, { bumpRevision, highestRevision }, Date.now());
  } catch (cause) {
    throw new BackupError('invalid', (cause as RangeError).message, { cause });
  }
}

/** A key whose lease has ended after the target gets that lease back: it would otherwise never expire. */
function leasesOf({ leases, attachedLeases, lateLeases }: Replay, inUse: ReadonlySet<bigint>) {
  const ttlOf = (id: bigint) => (inUse.has(id) ? attachedLeases.get(id) : undefined) ?? leases.get(id);
  const ids = [...new Set([...leases.keys(), ...inUse])];
  const { length } = ids.filter((id) => ttlOf(id) === undefined || (inUse.has(id) && lateLeases.has(id)));
  return {
    leases: ids.map((id) => ({ id, ttl: ttlOf(id) ?? UNKNOWN_TTL, remainingTtl: 0 })),
    warning:
      length === 0
        ? null
        : `no backup saw ${length} of the leases at this revision; each gets the TTL that its id had at another time, or ${UNKNOWN_TTL} s`,
  };
}

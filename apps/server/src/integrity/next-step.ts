/**
 * Decides what a corrupt member does beyond fetching records, which its state does by itself. A state that still serves
 * is given up only if a healthy leader can replace it, and the disk can hold both. Pure.
 */
import type { Corruption } from '@understudy/state-machine';

export interface Situation {
  /** `lost` if the member has no usable state; `outvoted` if a majority of the voters has other keys. */
  readonly corruption: Pick<Corruption, 'isWide' | 'lacksCopies' | 'missingBytes'> | 'lost' | 'outvoted';
  /** The majority that has outvoted this member includes the leader, and has just reported all entries that were compared. */
  readonly hasMajority: boolean;
  /** How long copies have been missing although a healthy member answers. */
  readonly lackingMs: number;
  /** `healthy`: another member leads, and has just said so. `none` includes one that is corrupt or did not answer. */
  readonly leader: 'self' | 'healthy' | 'none';
  /** How long a healthy leader has been awaited; null if there is one, or if none is in sight. */
  readonly leaderCorruptMs: number | null;
  /** A healthy voter that can take over the leadership; 0 for none. */
  readonly successor: number;
  /** A snapshot is being received or installed. */
  readonly isInstalling: boolean;
  /** This leader is sending a snapshot, and still applies entries. A handover would start the transfer again. */
  readonly isFeedingPeer: boolean;
  /** The cluster version allows asking peers for records. */
  readonly canFetch: boolean;
  /** The size of the state, here or on a peer. */
  readonly stateBytes: number;
  /** The disk space that is missing for a second state; 0 if there is enough. */
  readonly missingBytes: number;
}

export type Step =
  /** `obstacle` is empty while the repair makes progress. */
  | { readonly kind: 'wait'; readonly obstacle: string }
  | { readonly kind: 'hand-over'; readonly to: number }
  | { readonly kind: 'take-snapshot' }
  | { readonly kind: 'replace-outvoted' }
  | { readonly kind: 'reassemble' };

/** A peer that lags or has just started gets this long to provide a copy. */
const LACKING_LIMIT_MS = 5000;
/**
 * A corrupt leader gets this long to repair itself, and longer for a large state. Its snapshot costs much less than a
 * reassembly, which reads every copy and would slow down that very repair.
 */
const LEADER_REPAIR_MS = 30_000;
const REPAIRED_BYTES_PER_MS = 8 * 1024;

const wait = (obstacle = ''): Step => ({ kind: 'wait', obstacle });
const waitForSpace = (bytes: number): Step =>
  wait(`the disk needs ${Math.ceil(bytes / 2 ** 20)} MiB more free space for a new state beside the damaged one`);

export function nextStep(situation: Situation): Step {
  const { corruption, leader, successor, missingBytes } = situation;
  if (situation.isInstalling) return wait();
  if (corruption === 'lost') {
    if (missingBytes > 0) return waitForSpace(missingBytes);
    const repairMs = LEADER_REPAIR_MS + situation.stateBytes / REPAIRED_BYTES_PER_MS;
    const isSnapshotNear = leader === 'healthy' || (situation.leaderCorruptMs ?? repairMs) < repairMs;
    return isSnapshotNear ? wait() : { kind: 'reassemble' };
  }
  if (corruption === 'outvoted') {
    if (leader === 'self' && successor !== 0) return { kind: 'hand-over', to: successor };
    if (missingBytes > 0) return waitForSpace(missingBytes);
    if (leader === 'healthy' && situation.hasMajority) return { kind: 'replace-outvoted' };
    return wait('it was outvoted, and needs a majority of the voters that agree, with the leader among them');
  }
  if (leader === 'self' && successor !== 0 && !situation.isFeedingPeer) return { kind: 'hand-over', to: successor };
  if (corruption.missingBytes > 0) return waitForSpace(corruption.missingBytes);
  const wantsSnapshot = corruption.isWide || (corruption.lacksCopies && situation.lackingMs >= LACKING_LIMIT_MS);
  if (wantsSnapshot && leader === 'healthy')
    return missingBytes > 0 ? waitForSpace(missingBytes) : { kind: 'take-snapshot' };
  if (!corruption.lacksCopies || leader === 'healthy') return wait();
  const noCopy = situation.canFetch
    ? 'no reachable member has a copy'
    : 'copying single records needs cluster version 5';
  return wait(`${noCopy}, and no healthy leader can send a snapshot`);
}

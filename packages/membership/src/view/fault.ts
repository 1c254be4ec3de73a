/**
 * A member whose process answers may still be unable to do its work. It is then treated as down: it does not count
 * toward the failure tolerance, and another takes its place.
 */
import type { MemberView } from './cluster-view.js';

export type MemberFault =
  /** A write to the member's disk hangs. */
  | 'disk-stalled'
  /** The member's disk is full. The member still votes and acknowledges, but may stop at any moment. */
  | 'disk-full'
  /** The member's disk refuses writes. */
  | 'disk-failed'
  /** The member answers heartbeats, but acknowledges no entries or stays far behind, and gives no reason. */
  | 'not-acknowledging'
  /** The member may have forgotten a vote, so it never votes again under its id. It is replaced like a `lost` one. */
  | 'vote-lost';

const MEANING: Readonly<Record<MemberFault, string>> = {
  'disk-stalled': 'cannot write: its disk hangs',
  'disk-full': 'cannot write: its disk is full',
  'disk-failed': 'cannot write: its disk fails',
  'not-acknowledging': 'answers heartbeats, but acknowledges no entries in time',
  'vote-lost': 'never votes again: its data is an older copy, or the record of its votes is lost',
};

/** Describes a fault for an operator, to follow the member's name: `cannot write: its disk is full`. */
export function describeFault(fault: MemberFault): string {
  return MEANING[fault];
}

/** Whether the member will never be a working voter again under its id. */
export function isLost({ lost, fault }: MemberView): boolean {
  return lost || fault === 'vote-lost';
}

/** Why the member is lost; `who` is the member, or `it`. */
export function describeLoss({ fault }: MemberView, who: string): string {
  if (fault === 'vote-lost') return `${who} ${MEANING[fault]}`;
  return `${who === 'it' ? 'its machine' : `the machine of ${who}`} is back without its data`;
}

/**
 * A member whose process answers may still be unable to do its work. It is down then, like a silent one: it counts in
 * no slack, and another takes its place.
 */
import type { MemberView } from './cluster-view.js';

export type MemberFault =
  /** A write to its disk does not end. */
  | 'disk-stalled'
  /** Its disk has no room. It still votes and acknowledges, but may stop at any moment. */
  | 'disk-full'
  /** Its disk refuses writes. */
  | 'disk-failed'
  /** It answers heartbeats, but acknowledges no entries or stays far behind, and gives no reason. */
  | 'not-acknowledging'
  /** It cannot prove how it has voted, so it never votes again under its id. It is replaced like a `lost` member. */
  | 'vote-lost';

const MEANING: Readonly<Record<MemberFault, string>> = {
  'disk-stalled': 'cannot write: its disk hangs',
  'disk-full': 'cannot write: its disk is full',
  'disk-failed': 'cannot write: its disk fails',
  'not-acknowledging': 'answers heartbeats, but acknowledges no entries in time',
  'vote-lost': 'never votes again: its data is an older copy, or the record of its votes is lost',
};

/** For an operator; it continues a sentence that begins with the member. */
export function describeFault(fault: MemberFault): string {
  return MEANING[fault];
}

/** It will never be a working voter again under its id. */
export function isLost({ lost, fault }: MemberView): boolean {
  return lost || fault === 'vote-lost';
}

/** Why it is lost; `who` is the member, or `it`. */
export function describeLoss({ fault }: MemberView, who: string): string {
  if (fault === 'vote-lost') return `${who} ${MEANING[fault]}`;
  return `${who === 'it' ? 'its machine' : `the machine of ${who}`} is back without its data`;
}

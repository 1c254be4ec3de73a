/** The context of a configuration change: the records of its members, and the conditions under which it is applied. */

import { readVersioned, withVersion } from '@understudy/store/internal';
import type { MemberRecord } from './member-record.js';

const CONTEXT_VERSION = 1;

export interface ConfChangeContext {
  /** The members that the change adds, or whose role it changes. */
  readonly members: readonly MemberRecord[];
  /**
   * Set if the change makes a standby a learner. Refused at apply unless the standby is still reserved with this token.
   */
  readonly activation?: ActivationClaim;
  /** Set for a removal by the automation, which limits their number. Milliseconds since 1970, by the leader's clock. */
  readonly automaticAtMs?: number;
  /** An operator removes these machines for good: the automation must not add them again. */
  readonly withdrawn?: boolean;
  /**
   * The removed members are no longer needed, so their activations have not failed. From version 4 of the cluster on.
   */
  readonly unwanted?: boolean;
}

export interface ActivationClaim {
  readonly registration: string;
  readonly token: number;
}

const EMPTY_CONTEXT: ConfChangeContext = { members: [] };

export function encodeConfChangeContext(context: ConfChangeContext): Uint8Array {
  return withVersion(CONTEXT_VERSION, context);
}

/** The entry that leaves a joint configuration has no bytes here: its context is empty. */
export function decodeConfChangeContext(bytes: Uint8Array): ConfChangeContext {
  if (bytes.length === 0) return EMPTY_CONTEXT;
  return readVersioned(bytes, CONTEXT_VERSION, 'context of a configuration change') as ConfChangeContext;
}

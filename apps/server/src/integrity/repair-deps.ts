/** The parts that the steps of a repair share. */

import type { RepairStatus } from '../member/findings.js';
import type { Member } from '../member/member.js';
import type { OpenMember } from '../member/open/open-member.js';
import type { RepairPeers } from './repair-peers.js';
import type { SetAsideStates } from './set-aside-states.js';

export interface RepairHost extends Pick<OpenMember, 'log' | 'states' | 'outvotedState' | 'peerIds' | 'damageAtStart'> {
  /** Closes the member, calls `whileClosed`, and opens it again. Does nothing if the member is stopping already. */
  reopen(whileClosed: () => Promise<void>): void;
}

export interface RepairDeps {
  readonly member: Member;
  /** Where the probes and the status read the progress. */
  readonly repair: RepairStatus;
  readonly host: RepairHost;
  readonly peers: RepairPeers;
  readonly setAside: SetAsideStates;
}

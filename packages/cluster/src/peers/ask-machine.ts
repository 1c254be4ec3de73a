/** Finds members through one address, which may be the peer port or the client port of a member or of a standby. */

import { shareAddress } from '../identity/identity.js';
import { type Destination, dialTo } from '../net/addresses.js';
import type { Dial } from '../net/dial.js';
import { type Answer, ASK_TIMEOUT_MS, askReferred, survey } from './discovery.js';

export type MemberAnswer = Extract<Answer, { kind: 'member' }>;

/**
 * The answers of the members that the address leads to; if there are none, those that say why. `clientDial` is for
 * client ports, which may have other certificates than peer ports. Never rejects.
 */
export async function askMachine(destination: Destination, peerDial: Dial, clientDial: Dial): Promise<Answer[]> {
  const [answer] = (await survey([destination.url], dialTo(destination, peerDial))) as [Answer];
  const members = [answer, ...(await askReferred([answer], peerDial))].filter(({ kind }) => kind === 'member');
  if (members.length > 0) return members;
  // A client port with other certificates looks unreachable.
  const mayBeClientUrl = answer.kind === 'unsure' || (answer.kind === 'silent' && clientDial !== peerDial);
  if (!mayBeClientUrl) return [answer];
  const dial = dialTo(destination, answer.kind === 'unsure' ? peerDial : clientDial);
  const peerUrls = (await peerDial.locate?.(destination.url, dial, ASK_TIMEOUT_MS)) ?? [];
  return peerUrls.length > 0 ? survey(peerUrls, peerDial) : [answer];
}

/** A member at a new address and without a leader may be a copy, whose list of members leads to the original. */
export function hasCurrentAddresses({ report, machine, url }: MemberAnswer): boolean {
  const record = report.members.find(({ id }) => id === machine?.memberId);
  return report.leaderId !== '' || !record || shareAddress(record.peerUrls, [url, machine?.peerUrl ?? url]);
}

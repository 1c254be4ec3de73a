/** How long a status check waits for an answer that the leader must confirm with a quorum. */
import type { Member } from '../member/member.js';

/** One to the leader, one for a confirmation in progress, and one for its own. Each is shorter than an election timeout. */
const ROUND_TRIPS = 3;

export function quorumTimeoutMs({ config }: Pick<Member, 'config'>, minMs: number): number {
  return Math.max(minMs, ROUND_TRIPS * config.electionTimeoutMs);
}

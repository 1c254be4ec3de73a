/** Checks that a machine and each voter can dial each other. One direction carries the log, but a snapshot needs its own. */
import { describeMember, type MemberView } from '../view/cluster-view.js';
import type { Inspection, ProbedLink } from '../view/inspection.js';
import { reason, type VerdictReason } from './reason.js';

/** `voters` are the other voters that answer now. */
export function linkReasons({ links }: Inspection, voters: readonly MemberView[]): VerdictReason[] {
  const failureOf = (voter: MemberView, direction: ProbedLink['direction']): string | undefined =>
    links.find((link) => link.voterId === voter.id && link.direction === direction)?.failure;
  const inbound = voters.filter((voter) => failureOf(voter, 'inbound'));
  const outbound = voters.filter((voter) => failureOf(voter, 'outbound') && !isUndialable(voter));
  const unchecked = voters.filter(
    (voter) => failureOf(voter, 'inbound') === undefined || failureOf(voter, 'outbound') === undefined,
  );
  const reasons: VerdictReason[] = [];
  if (inbound[0] !== undefined) {
    const text = `${namesOf(inbound)} cannot reach its peer URL (${failureOf(inbound[0], 'inbound')})`;
    const remedy = 'Check its --initial-advertise-peer-urls, its firewall, its MTU and its peer certificate.';
    reasons.push(reason('inbound-link', 'blocks', text, remedy));
  }
  if (outbound[0] !== undefined) {
    const text = `it cannot reach ${namesOf(outbound)} (${failureOf(outbound[0], 'outbound')})`;
    reasons.push(
      reason('outbound-link', 'blocks', text, 'Check the routes, firewalls, MTU and peer certificates between them.'),
    );
  }
  if (reasons.length > 0 || unchecked.length === 0) return reasons;
  return [reason('not-checked', 'unknown', `its links to ${namesOf(unchecked)} have not been checked`)];
}

/** No other voter can dial it either. That is its own fault, and must not disqualify every possible successor. */
function isUndialable({ inspection }: MemberView): boolean {
  const inbound = inspection?.links.filter(({ direction }) => direction === 'inbound') ?? [];
  return inbound.length > 0 && inbound.every(({ failure }) => failure !== '');
}

function namesOf(voters: readonly MemberView[]): string {
  return voters
    .map((voter) => voter.name || describeMember(voter))
    .sort()
    .join(', ');
}

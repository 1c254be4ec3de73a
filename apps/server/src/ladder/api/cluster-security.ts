/** Collects what the leader knows of each machine's security settings. Members answer inspections, and standbys report. */
import type { Registrar } from '@understudy/cluster/internal/ladder';
import type { ClusterView } from '@understudy/membership';
import { MachineSecurity } from '@understudy/protocol';
import type { Member } from '../../member/member.js';
import { reviewSecurity, type SecurityReview } from '../../security/review.js';
import { reviewedMachine } from '../../security/reviewed-machine.js';
import type { Inspector } from '../inspection/inspector.js';

interface Sources {
  readonly member: Member;
  readonly inspector: Inspector | null;
  readonly registrar: Registrar;
}

export function clusterSecurity(
  { member: { state, config }, inspector, registrar }: Sources,
  view: ClusterView,
): SecurityReview {
  // A member with a fault does not count as answering, but its ports are open.
  const members = view.members
    .filter(({ answers, fault }) => answers || fault != null)
    .map((one) => reviewedMachine(one, state.members.get(one.id)?.clientUrls ?? [], inspector?.securityOf(view, one)));
  const standbys = view.standbys
    .filter(({ connected }) => connected)
    .map((one) => reviewedMachine(one, one.clientUrls, decode(registrar.hostReportOf(one.registrationId))));
  const setup = { requiresLogin: state.mvcc.auth.enabled, hasFolder: Boolean(config.clusterDir) };
  return reviewSecurity([...members, ...standbys], setup, Date.now());
}

/** Any process that reaches the peer port can send these bytes. */
function decode(bytes: Uint8Array | undefined): MachineSecurity | undefined {
  try {
    return bytes && MachineSecurity.decode(bytes);
  } catch {
    return undefined;
  }
}

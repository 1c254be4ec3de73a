/**
 * Checks the security settings. Agreeing with one voter is enough, so that a setting can be changed
 * one machine at a time.
 */
import type { MemberView } from '../view/cluster-view.js';
import type { MachineProfile } from '../view/inspection.js';
import { reason, type VerdictReason } from './reason.js';

/** `voters` are the other voters whose profiles are known. */
export function settingReasons(own: MachineProfile, voters: readonly MachineProfile[]): VerdictReason[] {
  if (voters.length === 0) return [];
  const reasons: VerdictReason[] = [];
  const differs = (flag: string, text: string): void => {
    reasons.push(reason('setting', 'limits', text, `Restart it with the voters' ${flag}.`));
  };
  if (!voters.some(({ tokenScheme }) => tokenScheme === own.tokenScheme))
    differs('--auth-token', "it would reject the voters' tokens");
  else if (!own.issuesTokens && voters.every((voter) => voter.issuesTokens))
    differs('--auth-token', 'it has no private key, so logins would fail');
  if (own.certificateFault !== '' && voters.every((voter) => voter.certificateFault === ''))
    reasons.push(reason('setting', 'limits', `its certificate ${own.certificateFault}`, 'Replace its --cert-file.'));
  if (!own.requiresClientCertificates && voters.every((voter) => voter.requiresClientCertificates))
    differs('--trusted-ca-file and https client URLs', 'its client port requires no certificate');
  return reasons;
}

type Peer = Pick<MemberView, 'peerUrls' | 'inspection'>;

/** A member with a plain peer port would get all data without showing a certificate. `voters` are the other voters. */
export function peerTlsReasons(machine: Peer, voters: readonly Peer[]): VerdictReason[] {
  const publishesPlain = ({ peerUrls }: Peer) => peerUrls.some((url) => url.startsWith('http:'));
  const listensPlain = ({ inspection }: Peer) => inspection?.profile?.hasPlainPeerPort;
  const isWeaker = [publishesPlain, listensPlain].some((isPlain) => {
    const known = voters.flatMap((voter) => isPlain(voter) ?? []);
    return isPlain(machine) && known.length > 0 && !known.includes(true);
  });
  const remedy = 'Restart it with only https URLs in --listen-peer-urls.';
  return isWeaker ? [reason('setting', 'limits', 'its peer port has no TLS', remedy)] : [];
}

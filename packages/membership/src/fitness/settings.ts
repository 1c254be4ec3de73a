/**
 * Checks the security settings. Agreeing with one voter is enough, so that a setting can be changed
 * one machine at a time.
 */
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
    differs('--client-cert-auth and --trusted-ca-file', 'it would serve clients that have no certificate');
  return reasons;
}

/**
 * Checks the settings that must agree among voters. Agreeing with one voter is enough, so that a setting can be changed
 * one machine at a time.
 */
import type { MachineProfile, StateSize } from '../view/inspection.js';
import { reason, type VerdictReason } from './reason.js';

/** A voter with a lower value would refuse requests that the others accept. */
const LIMITS = [
  ['quotaBytes', '--quota-backend-bytes'],
  ['maxRequestBytes', '--max-request-bytes'],
  ['maxTxnOps', '--max-txn-ops'],
] as const;

/** A follower that gets fewer heartbeats in an election timeout keeps starting elections. */
const MIN_HEARTBEATS = 2;

/** `voters` are the other voters whose profiles are known. */
export function settingReasons(
  own: MachineProfile,
  voters: readonly MachineProfile[],
  state: StateSize,
): VerdictReason[] {
  if (voters.length === 0) return [];
  const reasons: VerdictReason[] = [];
  const differs = (flag: string, effect: VerdictReason['effect'], text: string): void => {
    reasons.push(reason('setting', effect, text, `Restart it with the voters' ${flag}.`));
  };
  for (const [field, flag] of LIMITS) {
    const lowest = Math.min(...voters.map((voter) => voter[field]));
    const effect = field === 'quotaBytes' && own.quotaBytes < state.bytes ? 'blocks' : 'limits';
    if (own[field] < lowest) differs(flag, effect, `its ${flag} is ${own[field]}, and the voters have ${lowest}`);
  }
  if (!voters.some((voter) => canFollow(own, voter) && canFollow(voter, own))) {
    const timing = `heartbeat interval of ${own.heartbeatIntervalMs} ms and election timeout of ${own.electionTimeoutMs} ms`;
    differs('--heartbeat-interval and --election-timeout', 'limits', `its ${timing} would cause elections`);
  }
  if (!voters.some(({ tokenScheme }) => tokenScheme === own.tokenScheme))
    differs('--auth-token', 'limits', "it would reject the voters' tokens");
  else if (!own.issuesTokens && voters.every((voter) => voter.issuesTokens))
    differs('--auth-token', 'limits', 'it has no private key, so logins would fail');
  if (own.certificateFault !== '' && voters.every((voter) => voter.certificateFault === ''))
    reasons.push(reason('setting', 'limits', `its certificate ${own.certificateFault}`, 'Replace its --cert-file.'));
  if (!own.requiresClientCertificates && voters.every((voter) => voter.requiresClientCertificates))
    differs('--client-cert-auth and --trusted-ca-file', 'limits', 'it would serve clients that have no certificate');
  return reasons;
}

function canFollow(follower: MachineProfile, leader: MachineProfile): boolean {
  return follower.electionTimeoutMs >= MIN_HEARTBEATS * leader.heartbeatIntervalMs;
}

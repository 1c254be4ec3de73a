/** The policy methods of understudy.v1.Ladder: read it, change it (all fields or none), pause and resume. */

import { formatPolicySettings, type PolicySettings } from '@understudy/membership';
import { LadderService, type PolicySetRequest, type PolicySetting, RpcError, StatusCode } from '@understudy/protocol';
import type { Call } from '@understudy/rpc-server';
import { sharedFlags } from '../../config/shared-flags.js';
import type { Member } from '../../member/member.js';
import type { Ladder } from '../ladder.js';
import type { AddLadderMethod } from './ladder-messages.js';

export function addPolicyMethods(add: AddLadderMethod, member: Member, { policy, changes }: Ladder): void {
  const { methods } = LadderService;
  const answer = () => ({ header: member.header(), version: policy.version, settings: policySettings(policy) });
  const set = async ({ fields, reset, version }: PolicySetRequest, call: Call): Promise<void> => {
    const words = [...fields.map(({ name, value }) => `${name}=${value}`), ...reset.map((name) => `${name}=default`)];
    const outcome = await changes.setPolicy(words, version === 0 ? null : version, call);
    if (outcome.ok) return;
    const code = outcome.reason === 'invalid' ? StatusCode.INVALID_ARGUMENT : StatusCode.FAILED_PRECONDITION;
    throw new RpcError(code, `understudy: ${outcome.text}`, { outcome: 'not-applied' });
  };
  const pause = async (paused: boolean, call: Call) => {
    const changed = policy.policy.paused !== paused;
    const fields = [{ name: 'paused', value: String(paused) }];
    if (changed) await set({ fields, reset: [], version: 0 }, call);
    return { header: member.header(), changed };
  };
  add(methods.policyGet, async () => ({ ...answer(), sharedFlags: sharedFlags(member.config) }), true);
  add(methods.policySet, async (request, call) => {
    await set(request, call);
    return answer();
  });
  add(methods.pause, (_request, call) => pause(true, call), true);
  add(methods.resume, (_request, call) => pause(false, call), true);
}

export function policySettings(policy: Ladder['policy']): PolicySetting[] {
  const set = new Map(settingsAsText(policy.settings));
  const defaults = new Map(settingsAsText(policy.defaults));
  return settingsAsText(policy.policy).map(([name, value]) => ({
    name,
    value,
    defaultValue: defaults.get(name) ?? '',
    isSet: set.has(name),
    ...(name === 'activeSize' && policy.policy.activeSizeBy === 'automation' && { byAutomation: true }),
  }));
}

/** Name and value of every setting, as written. */
function settingsAsText(settings: PolicySettings): [name: string, value: string][] {
  return formatPolicySettings(settings).map((word) => {
    const cut = word.indexOf('=');
    return [word.slice(0, cut), word.slice(cut + 1)];
  });
}

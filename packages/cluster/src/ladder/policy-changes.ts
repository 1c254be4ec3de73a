/** An operator's changes of the policy: parsed, checked as a whole, and written to the log. */

import { formatPolicySettings, type Policy, type PolicySettings } from '@understudy/membership';
import type { SparePolicy } from '@understudy/membership/internal';
import type { LocalMember, TimeLimit } from '../member/local-member.js';
import type { SetPolicy } from '../records/ladder-requests.js';
import type { CommandQueue } from './command-queue.js';
import { type CurrentPolicy, storedSettings } from './current-policy.js';
import { type ReplicaSet, replicasOf } from './replica-set.js';

export type PolicyChange =
  { readonly ok: true } | { readonly ok: false; readonly reason: 'invalid' | 'other-version'; readonly text: string };

/** How often a change is tried again if another change of the policy came first. */
const ATTEMPTS = 5;

export class PolicyChanges<Call extends TimeLimit = TimeLimit> {
  readonly #member: LocalMember;
  readonly #policy: CurrentPolicy;
  readonly #queue: Pick<CommandQueue, 'run'>;
  readonly #replicaSet: ReplicaSet | undefined;

  constructor(member: LocalMember, policy: CurrentPolicy, queue: Pick<CommandQueue, 'run'>, replicaSet?: ReplicaSet) {
    this.#member = member;
    this.#policy = policy;
    this.#queue = queue;
    this.#replicaSet = replicaSet;
  }

  /**
   * `words` have the form `name=value`; the value `default` removes a setting. With `version`, the change is refused if
   * the policy has another one.
   */
  setPolicy(words: readonly string[], version: number | null, call: Call): Promise<PolicyChange> {
    return this.#queue.run(call, () => this.#change(words, version, call));
  }

  /** The same for values, including `spareLearners`, which has no text form. */
  setValues(settings: Partial<SparePolicy>, call: Call): Promise<PolicyChange> {
    return this.#queue.run(call, () =>
      this.#change(formatPolicySettings(settings), null, call, settings.spareLearners),
    );
  }

  async #change(
    words: readonly string[],
    version: number | null,
    call: Call,
    spareLearners?: boolean,
  ): Promise<PolicyChange> {
    if (words.length === 0 && spareLearners === undefined)
      return { ok: false, reason: 'invalid', text: 'no setting is given' };
    const sized = words.some((word) => word.startsWith('activeSize='));
    if (sized && replicasOf(this.#replicaSet) !== null) {
      return { ok: false, reason: 'invalid', text: 'activeSize follows the number of replicas; scale them instead' };
    }
    for (let attempt = 1; ; attempt += 1) {
      const now = this.#policy.version;
      if (version !== null && version !== now) return otherVersion(now, version);
      const { settings: before } = this.#policy;
      const tried = this.#policy.tried(words);
      if (!tried.ok) return { ok: false, reason: 'invalid', text: tried.text };
      const { activeSizeBy: _fixed, ...byOperator } = tried.settings;
      const parsed = sized ? byOperator : tried.settings;
      const after = spareLearners === undefined ? parsed : storedSettings({ ...parsed, spareLearners });
      const { set, reset } = difference(before, after, now === 0);
      // Even an unchanged size is written, which ends the protection of voters that were promoted beyond it.
      const size = sized && after.activeSize !== undefined && { activeSize: after.activeSize };
      const request = { version: now, set: { ...set, ...size }, reset };
      const outcome = await this.#member.changeTable('setPolicy', request, call);
      if (outcome.ok) return { ok: true };
      if (attempt === ATTEMPTS) return otherVersion(this.#policy.version, now);
    }
  }
}

function otherVersion(now: number, wanted: number): PolicyChange {
  return { ok: false, reason: 'other-version', text: `the policy has version ${now}, not ${wanted}` };
}

/** `whole`: the log has no settings yet, so the configured ones must be written too. */
function difference(before: PolicySettings, after: PolicySettings, whole: boolean): Pick<SetPolicy, 'set' | 'reset'> {
  const fields = Object.entries(after) as [keyof Policy, unknown][];
  const set = Object.fromEntries(fields.filter(([field, value]) => whole || before[field] !== value));
  return { set, reset: Object.keys(before).filter((field) => !(field in after)) };
}

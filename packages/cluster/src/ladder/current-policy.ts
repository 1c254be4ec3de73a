/**
 * The policy in force: the replicated settings; if there are none, those of this member's options; and defaults for the
 * rest. The defaults follow from this member's own options, so each leader uses its own.
 */

import {
  type Policy,
  type PolicyBasis,
  type PolicyResult,
  type PolicySettings,
  parsePolicySettings,
  resolvePolicy,
} from '@understudy/membership';
import type { SparePolicy } from '@understudy/membership/internal';
import type { MemberSettings } from '../member/local-member.js';
import type { Logger } from '../runtime/logger.js';
import type { AutomationTable } from '../tables/automation-table.js';

export interface CurrentPolicyDeps {
  /** The table is replaced when a snapshot is installed. */
  readonly state: { readonly ladder: AutomationTable };
  readonly config: Pick<MemberSettings, 'snapshotCount' | 'catchUpEntries' | 'policySettings'>;
  readonly logger: Logger;
}

export type PolicyPreview =
  | { readonly ok: true; readonly settings: PolicySettings; readonly policy: Policy }
  | { readonly ok: false; readonly text: string };

/** `spareLearners` is stored as null if it is on, and not at all if it is off. */
export function storedSettings({ spareLearners, ...settings }: Partial<SparePolicy>): PolicySettings {
  return { ...withoutDefaultReserve(settings), ...(spareLearners && { spareLearners: null }) };
}

/** `warmReserve=auto` is the default, and is not stored, since 0.2.0 knows only true and false. */
function withoutDefaultReserve(settings: PolicySettings): PolicySettings {
  const { warmReserve, ...others } = settings;
  return warmReserve === 'auto' ? others : settings;
}

export class CurrentPolicy {
  readonly #deps: CurrentPolicyDeps;
  readonly #basis: PolicyBasis;
  /** The settings in the options; proposed if the cluster has none yet. */
  readonly fromFlags: PolicySettings;
  #resolved: { readonly table: AutomationTable; readonly version: number; readonly policy: Policy } | null = null;

  constructor(deps: CurrentPolicyDeps) {
    const { config } = deps;
    this.#deps = deps;
    this.#basis = { snapshotCount: config.snapshotCount, catchUpEntries: config.catchUpEntries };
    this.fromFlags = storedSettings(config.policySettings);
  }

  get version(): number {
    return this.#deps.state.ladder.policyVersion;
  }

  /** The replicated settings. */
  get settings(): PolicySettings {
    const { ladder } = this.#deps.state;
    return ladder.policyVersion === 0 ? this.fromFlags : (ladder.policyFields as PolicySettings);
  }

  get policy(): Policy {
    const { ladder: table } = this.#deps.state;
    const version = table.policyVersion;
    if (this.#resolved?.table !== table || this.#resolved.version !== version) {
      const { settings } = this;
      const policy: SparePolicy = {
        ...this.#resolveSet(settings),
        ...('spareLearners' in settings && { spareLearners: true }),
      };
      this.#resolved = { table, version, policy };
    }
    return this.#resolved.policy;
  }

  /** The policy of a cluster without any settings. */
  get defaults(): Policy {
    return this.#resolveSet({});
  }

  /** The policy that would result from these changes, each written as `name=value`. */
  tried(words: readonly string[]): PolicyPreview {
    const parsed = parsePolicySettings(words, this.settings);
    if (!parsed.ok) return parsed;
    const settings = withoutDefaultReserve(parsed.settings);
    const result = this.resolve(settings);
    return result.ok ? { ok: true, settings, policy: result.policy } : result;
  }

  /** The policy that these settings give at this member. */
  resolve(settings: PolicySettings): PolicyResult {
    return resolvePolicy(settings, this.#basis);
  }

  /**
   * Settings that were valid with another leader's options may be invalid with those of this member; then this member's
   * default applies.
   */
  #resolveSet(settings: PolicySettings): Policy {
    const result = this.resolve(settings);
    if (result.ok) return result.policy;
    const { [result.field as keyof Policy]: refused, ...rest } = settings;
    if (refused === undefined) throw new Error(`membership policy: ${result.text}`);
    this.#deps.logger.warn({ field: result.field, text: result.text }, 'a policy setting is invalid for this member');
    return this.#resolveSet(rest);
  }
}

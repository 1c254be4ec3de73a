/**
 * The policy of the automation. A value out of range is refused with the name of its field and never clamped: an
 * operator who asks for 20 voters and silently gets 9 would count on failures that the cluster cannot take.
 */
import type { PromoteTriggers } from '../view/cluster-view.js';
import { DEFAULT_LEARNER_STALL_MS } from '../view/progress.js';
import { formatDuration } from './duration.js';

export interface Policy {
  /**
   * How many voters the cluster wants, 1 to 9, or `auto`: as many as there are. While it is `auto`, no member is
   * removed for size or for being unreachable. Choose an odd number: an even one needs a larger quorum and tolerates no
   * more failures.
   */
  readonly activeSize: number | 'auto';
  /**
   * The automation set `activeSize`, and no operator has set it since. Such a size rises with the voters that an
   * operator adds, unless it follows replicas.
   */
  readonly activeSizeBy?: 'automation';
  /** When `auto` learners become voters; a learner's own triggers take precedence. */
  readonly autoPromote: PromoteTriggers;
  /** Pauses the automation: it explains its plan and carries out nothing but a scale-down of replicas. */
  readonly paused: boolean;
  /**
   * How long a learner must have been within `promoteMaxLag` of the leader without a break before it is promoted, and
   * how long a member must answer before its down-time ends. Milliseconds, 0 to an hour. Choose more than the pauses
   * that are normal for the machines; otherwise a struggling machine becomes a voter.
   */
  readonly stabilizationTimeMs: number;
  /**
   * How many entries a learner may be behind when it is promoted; 1 to `catchUpEntries`. Further behind, it might need
   * a snapshot just after it became a voter.
   */
  readonly promoteMaxLag: number;
  /** The most learners at a time, 1 to 64; each costs the leader a copy of the log. */
  readonly maxLearners: number;
  /** The most readers at a time, 0 to 64. */
  readonly maxReaders: number;
  /** How long a voter must be unreachable before another takes its place, milliseconds; 100 ms to an hour. */
  readonly failoverAfterMs: number;
  /**
   * How long a member must be unreachable before it is removed, milliseconds; a second to 30 days, at least
   * `failoverAfterMs`.
   */
  readonly removeDelayMs: number;
  /**
   * How long a learner may make no progress, milliseconds; a second to 30 days. After that the automation removes its
   * own learners, and raises an alarm for an operator's.
   */
  readonly learnerStallMs: number;
  /** The most members that the automation removes within `removalWindowMs`, 0 to 9. With 0 it removes none. */
  readonly maxAutoRemovals: number;
  /** The sliding window of `maxAutoRemovals`, milliseconds; a second to 30 days. */
  readonly removalWindowMs: number;
  /**
   * How often a standby reports to the leader while there are at most ten standbys, milliseconds; 100 ms to an hour, at
   * most a third of `removeDelayMs`.
   */
  readonly standbySyncIntervalMs: number;
  /**
   * When the standby that is reserved for an unreachable voter is activated: at once if true, and at `failoverAfterMs`
   * if false. `auto` activates it after a third of that time, unless the voter has shut down cleanly.
   */
  readonly warmReserve: boolean | 'auto';
  /** `zone` spreads voters over failure zones where possible; `none` ignores zones. */
  readonly spreadBy: 'zone' | 'none';
}

/** The policy with the setting that only `@understudy/cluster` offers. The server's standbys forward reads instead. */
export interface SparePolicy extends Policy {
  /** See `planner/spare-learners.ts`. */
  readonly spareLearners?: boolean;
}

/** The settings that were given; the rest are defaults. This part is replicated. */
export type PolicySettings = Partial<Policy>;

/** The server's settings that give the default of `promoteMaxLag`. */
export interface PolicyBasis {
  /** Entries between two snapshots (`--snapshot-count`). */
  readonly snapshotCount: number;
  /** Entries that are kept behind a snapshot, so that a slow member can catch up without one. */
  readonly catchUpEntries: number;
}

export type PolicyResult =
  | { readonly ok: true; readonly policy: Policy }
  | { readonly ok: false; readonly field: keyof Policy | keyof PolicyBasis; readonly text: string };

export const DEFAULT_POLICY_BASIS: PolicyBasis = { snapshotCount: 100_000, catchUpEntries: 5_000 };

const SECOND_MS = 1_000;
const MINUTE_MS = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;
const MONTH_MS = 30 * 24 * HOUR_MS;

export const MAX_VOTERS = 9;

/** The minimum and maximum of each number that has a fixed range. */
export const POLICY_RANGES = {
  activeSize: [1, MAX_VOTERS],
  stabilizationTimeMs: [0, HOUR_MS],
  maxLearners: [1, 64],
  maxReaders: [0, 64],
  failoverAfterMs: [100, HOUR_MS],
  removeDelayMs: [SECOND_MS, MONTH_MS],
  learnerStallMs: [SECOND_MS, MONTH_MS],
  maxAutoRemovals: [0, 9],
  removalWindowMs: [SECOND_MS, MONTH_MS],
  standbySyncIntervalMs: [100, HOUR_MS],
} as const;

/** Fills in defaults and checks ranges and relations. */
export function resolvePolicy(given: PolicySettings = {}, basis: PolicyBasis = DEFAULT_POLICY_BASIS): PolicyResult {
  const policy: Policy = {
    activeSize: given.activeSize ?? 'auto',
    ...(given.activeSizeBy === undefined ? {} : { activeSizeBy: given.activeSizeBy }),
    autoPromote: given.autoPromote ?? { join: true, size: true, failover: true },
    paused: given.paused ?? false,
    stabilizationTimeMs: given.stabilizationTimeMs ?? 10 * SECOND_MS,
    promoteMaxLag: given.promoteMaxLag ?? defaultPromoteMaxLag(basis),
    maxLearners: given.maxLearners ?? 4,
    maxReaders: given.maxReaders ?? 8,
    failoverAfterMs: given.failoverAfterMs ?? 15 * SECOND_MS,
    removeDelayMs: given.removeDelayMs ?? 30 * MINUTE_MS,
    learnerStallMs: given.learnerStallMs ?? DEFAULT_LEARNER_STALL_MS,
    maxAutoRemovals: given.maxAutoRemovals ?? 1,
    removalWindowMs: given.removalWindowMs ?? 5 * MINUTE_MS,
    standbySyncIntervalMs: given.standbySyncIntervalMs ?? 5 * SECOND_MS,
    warmReserve: given.warmReserve ?? 'auto',
    spreadBy: given.spreadBy ?? 'zone',
  };
  return refuseBasis(basis) ?? refuseField(policy, basis) ?? refuseRelation(policy) ?? { ok: true, policy };
}

function defaultPromoteMaxLag(basis: PolicyBasis): number {
  return Math.max(1, Math.floor(Math.min(basis.snapshotCount / 10, basis.catchUpEntries / 2)));
}

function refuseBasis(basis: PolicyBasis): PolicyResult | undefined {
  return (
    refuseNumber('snapshotCount', basis.snapshotCount, 1, Number.MAX_SAFE_INTEGER) ??
    refuseNumber('catchUpEntries', basis.catchUpEntries, 1, Number.MAX_SAFE_INTEGER)
  );
}

function refuseField(policy: Policy, basis: PolicyBasis): PolicyResult | undefined {
  const number = (field: keyof typeof POLICY_RANGES): PolicyResult | undefined => {
    const [min, max] = POLICY_RANGES[field];
    return refuseNumber(field, policy[field], min, max);
  };
  return (
    (policy.activeSize === 'auto' ? undefined : number('activeSize')) ??
    refuseTriggers(policy.autoPromote) ??
    refuseFlag('paused', policy.paused) ??
    number('stabilizationTimeMs') ??
    refuseNumber('promoteMaxLag', policy.promoteMaxLag, 1, basis.catchUpEntries) ??
    number('maxLearners') ??
    number('maxReaders') ??
    number('failoverAfterMs') ??
    number('removeDelayMs') ??
    number('learnerStallMs') ??
    number('maxAutoRemovals') ??
    number('removalWindowMs') ??
    number('standbySyncIntervalMs') ??
    refuseWarmReserve(policy.warmReserve) ??
    refuseSpread(policy.spreadBy)
  );
}

/** Checks fields against each other; the error names the field to change. */
function refuseRelation(policy: Policy): PolicyResult | undefined {
  const { removeDelayMs, failoverAfterMs, standbySyncIntervalMs } = policy;
  if (removeDelayMs < failoverAfterMs) {
    const least = `at least failoverAfter, which is ${formatDuration(failoverAfterMs)}`;
    const text = `removeDelay is ${formatDuration(removeDelayMs)}, and must be ${least}`;
    return { ok: false, field: 'removeDelayMs', text };
  }
  // A standby that reported less often would be dropped in between.
  if (standbySyncIntervalMs > removeDelayMs / 3) {
    const limit = `at most a third of removeDelay, which is ${formatDuration(removeDelayMs)}`;
    const text = `standbySyncInterval is ${formatDuration(standbySyncIntervalMs)}, and must be ${limit}`;
    return { ok: false, field: 'standbySyncIntervalMs', text };
  }
  return undefined;
}

function refuseNumber(
  field: keyof Policy | keyof PolicyBasis,
  value: unknown,
  min: number,
  max: number,
): PolicyResult | undefined {
  const whole = Number.isInteger(value);
  if (whole && (value as number) >= min && (value as number) <= max) return undefined;
  if (!field.endsWith('Ms')) {
    return { ok: false, field, text: `${field} must be an integer from ${min} to ${max}, not ${String(value)}` };
  }
  // Durations as an operator writes them, such as 99h; milliseconds are internal.
  const given = whole && (value as number) >= 0 ? formatDuration(value as number) : `${String(value)} ms`;
  const range = `from ${formatDuration(min)} to ${formatDuration(max)}, in whole milliseconds`;
  return { ok: false, field, text: `${field.slice(0, -'Ms'.length)} must be ${range}, not ${given}` };
}

function refuseFlag(field: keyof Policy, value: unknown): PolicyResult | undefined {
  if (typeof value === 'boolean') return undefined;
  return { ok: false, field, text: `${field} must be true or false, not ${String(value)}` };
}

function refuseWarmReserve(value: unknown): PolicyResult | undefined {
  if (typeof value === 'boolean' || value === 'auto') return undefined;
  return { ok: false, field: 'warmReserve', text: `warmReserve must be true, false or auto, not ${String(value)}` };
}

function refuseTriggers(value: unknown): PolicyResult | undefined {
  const triggers = (value ?? {}) as Record<string, unknown>;
  const known = ['join', 'size', 'failover'];
  const right = typeof value === 'object' && known.every((name) => typeof triggers[name] === 'boolean');
  if (right && Object.keys(triggers).length === known.length) return undefined;
  return {
    ok: false,
    field: 'autoPromote',
    text: 'autoPromote must say true or false for each of join, size and failover, and nothing else',
  };
}

function refuseSpread(value: unknown): PolicyResult | undefined {
  if (value === 'zone' || value === 'none') return undefined;
  return { ok: false, field: 'spreadBy', text: `spreadBy must be zone or none, not ${String(value)}` };
}

/** Why these settings cannot be used; null if they can. */
export function faultOfPolicy(given: PolicySettings, basis: PolicyBasis): string | null {
  const result = resolvePolicy(given, basis);
  if (!result.ok) return result.text;
  const known = Object.keys(result.policy).filter((name) => name !== 'activeSizeBy');
  const unknown = Object.keys(definedSettings(given)).find((name) => !known.includes(name));
  return unknown === undefined ? null : `${JSON.stringify(unknown)} is not one of ${known.join(', ')}`;
}

export function definedSettings(given: PolicySettings): PolicySettings {
  return Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined && value !== null));
}

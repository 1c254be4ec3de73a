/**
 * When a standby reports next. The leader decides, so that many standbys cost it little more than a few. A reserved
 * standby reports often, since it may be activated at any time; the others report less often the more there are.
 */
import type { Policy } from '../policy/policy.js';
import type { StandbyView } from '../view/standby-view.js';

/** Up to this many standbys report at the interval of the policy; twice as many at twice that interval. */
const STANDBYS_AT_FULL_PACE = 10;
const RESERVED_SPEEDUP = 5;

/**
 * The milliseconds until the standby should report again; `standbys` is how many are registered. At most a third of
 * `removeDelay`, so that no standby is dropped in between.
 */
export function standbyCheckIntervalMs(standby: StandbyView, standbys: number, policy: Policy): number {
  const { standbySyncIntervalMs, removeDelayMs } = policy;
  if (standby.reservation !== null) return Math.ceil(standbySyncIntervalMs / RESERVED_SPEEDUP);
  const crowd = Math.max(1, Math.ceil(standbys / STANDBYS_AT_FULL_PACE));
  return Math.min(standbySyncIntervalMs * crowd, Math.floor(removeDelayMs / 3));
}

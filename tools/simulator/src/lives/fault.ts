/**
 * The events of a fleet, as data. Each is independent, so removing one from a schedule does not change the others.
 * Machines are identified by slot, from 0 on.
 */
import type { LogDamage } from '../disk/damage.js';
import type { WriteError } from '../machines/drive.js';
import type { StateDamage } from './file-damage.js';
import type { Moment } from './moments.js';

/** A slot, or a role at the time of the fault. Of several followers or learners, it is the first. */
export type Target = number | 'leader' | 'follower' | 'learner';
export type Ways = 'in' | 'out' | 'both';

interface Timed {
  /** Simulated milliseconds from the start. */
  readonly at: number;
}

interface Aimed extends Timed {
  readonly target: Target;
}

export type Mishap =
  /** It hands over what it leads, and answers the open requests. */
  | (Aimed & { readonly kind: 'stop'; readonly ms: number })
  /** Without power, no other machine learns that it is gone. */
  | (Aimed & { readonly kind: 'kill'; readonly power: boolean; readonly ms: number })
  | (Aimed & { readonly kind: 'pause'; readonly ms: number })
  /** Messages do not arrive, in one direction or both, and no side is notified. */
  | (Timed & {
      readonly kind: 'silence';
      readonly side: readonly number[];
      readonly ways: Ways;
      readonly ms: number;
    })
  /**
   * Waits until a voter leaves in a joint configuration, and ends the process of the leader at that moment: the next one
   * needs a majority of the former voters too.
   */
  | (Timed & { readonly kind: 'ambush'; readonly power: boolean; readonly ms: number })
  /** A silence between this machine and all others. */
  | (Aimed & { readonly kind: 'isolate'; readonly ways: Ways; readonly ms: number })
  /** Data arrives `byMs` later, on that share of its connections. */
  | (Aimed & {
      readonly kind: 'lag';
      readonly ways: Ways;
      readonly byMs: number;
      readonly share: number;
      readonly ms: number;
    })
  /** Its connections break. */
  | (Aimed & { readonly kind: 'reset' })
  | (Aimed & { readonly kind: 'stall' | 'slow-disk'; readonly ms: number })
  /** Other files take all the space of its disk, except `freeBytes`. */
  | (Aimed & { readonly kind: 'full-disk'; readonly ms: number; readonly freeBytes?: number })
  | (Aimed & WriteError & { readonly kind: 'write-error' })
  /** It has no file descriptor for a new connection. */
  | (Aimed & { readonly kind: 'exhaust'; readonly ms: number });

/** The process is killed, and starts after `ms` on damaged files, or on an empty disk. */
export type Damage =
  | (Aimed & { readonly kind: 'wipe'; readonly ms: number })
  | (Aimed & { readonly kind: 'damage'; readonly how: LogDamage; readonly ms: number })
  | (Aimed & { readonly kind: 'damage-state'; readonly how: StateDamage; readonly ms: number });

/** Clients send so many more requests within `ms`, most of them to this machine. */
type Rush = Aimed & { readonly kind: 'rush'; readonly requests: number; readonly ms: number };

/** A client takes a lease at the leader. It renews it never, or once, at the same machine. */
type Lease = Timed & { readonly kind: 'lease'; readonly ttl: number; readonly renewsAfterMs: number | null };

/** The process is stopped, and starts after `ms` as the newest release, or as the former one. */
export type Release = Aimed & { readonly kind: 'upgrade' | 'roll-back'; readonly ms: number };

/** The number of replicas changes; null: it is unknown from now on. */
type Scale = Timed & { readonly kind: 'scale'; readonly replicas: number | null };

/** Waits for a moment of any member. Then its faults hit that member, whatever their target; `at` counts from then. */
type Trap = Timed & { readonly kind: 'trap'; readonly moment: Moment; readonly faults: readonly AimedFault[] };

/** An operator's command. */
export type Command =
  | (Aimed & { readonly kind: 'add' | 'add-learner' | 'promote' | 'remove' | 'drain' | 'replace' | 'leave' })
  /** `transfer`: it is to lead. `compact-log`: it keeps no entry that its state has. */
  | (Aimed & { readonly kind: 'transfer' | 'compact-log' })
  /** A change of the configuration that changes nothing, sent to this machine once, with hardly any time. */
  | (Aimed & { readonly kind: 'touch' })
  /** The machine gets another address: its member is updated, and it starts there. */
  | (Aimed & { readonly kind: 'move'; readonly ms: number })
  | (Timed & { readonly kind: 'resize'; readonly voters: number });

export type AimedFault = Extract<Mishap | Damage | Command | Rush, Aimed>;
export type LifeFault = Mishap | Damage | Command | Rush | Trap | Lease | Release | Scale;

/** Those that are drawn one by one. The others come together with faults that they depend on. */
export const LIFE_FAULTS = [
  'stop',
  'kill',
  'pause',
  'silence',
  'exhaust',
  'lag',
  'reset',
  'stall',
  'slow-disk',
  'write-error',
  'damage',
  'damage-state',
  'transfer',
  'add',
  'add-learner',
  'remove',
  'drain',
  'replace',
  'move',
  'resize',
] as const;

/**
 * Faults as data: what happens, when, to which machine and for how long. Each is independent, so removing one from a
 * schedule does not change the others. Machines are identified by slot; `leader` and `follower` are chosen at the time
 * of the fault.
 */

import type { LogDamage, StoreDamage } from '../disk/damage.js';

export type Target = number | 'leader' | 'follower';

interface Timed {
  /** Simulated milliseconds from the start. */
  readonly at: number;
}

export type Fault = Timed &
  (
    | { readonly kind: 'crash'; readonly target: Target; readonly power: boolean; readonly downMs: number }
    | { readonly kind: 'crash-all'; readonly power: boolean; readonly downMs: number }
    | { readonly kind: 'pause'; readonly target: Target; readonly ms: number }
    /** `side`: a bit for each slot. */
    | { readonly kind: 'partition'; readonly side: number; readonly ms: number; readonly known: boolean }
    /** `late`: its messages are lost, and messages to it arrive afterwards. */
    | {
        readonly kind: 'isolate';
        readonly target: Target;
        readonly ways: 'in' | 'out' | 'both' | 'late';
        /** Its disk stalls meanwhile, and a little longer. */
        readonly stall: boolean;
        readonly ms: number;
      }
    | { readonly kind: 'cut'; readonly from: number; readonly to: number; readonly ms: number }
    | { readonly kind: 'clog'; readonly from: number; readonly to: number; readonly ms: number }
    | { readonly kind: 'reset'; readonly from: number; readonly to: number; readonly late: boolean }
    | {
        readonly kind: 'frame-faults';
        readonly drop: number;
        readonly repeat: number;
        readonly reorder: number;
        readonly delay: number;
        readonly delayMs: number;
        readonly ms: number;
      }
    | { readonly kind: 'stall'; readonly target: Target; readonly ms: number }
    | { readonly kind: 'slow-disk'; readonly target: Target; readonly times: number; readonly ms: number }
    | {
        readonly kind: 'write-error';
        readonly target: Target;
        readonly code: 'io' | 'full';
        readonly file: 'log' | 'state';
      }
    | { readonly kind: 'wipe'; readonly target: Target }
    /** `late`: its last messages arrive after it is back. */
    | {
        readonly kind: 'damage';
        readonly target: Target;
        readonly how: LogDamage;
        readonly late: boolean;
        readonly downMs: number;
      }
    | { readonly kind: 'damage-state'; readonly target: Target; readonly how: StoreDamage; readonly downMs: number }
    /**
     * `lateMs`: during this time the transferring leader receives nothing, and then everything, so it still acts
     * as leader. `probe`: meanwhile one more client writes at the next leader, and then reads at this one,
     * which gets the old answers to its heartbeats before any message of the next term. Every drawn late transfer has
     * it; stored cases without it replay as they were found.
     */
    | { readonly kind: 'transfer'; readonly to: number; readonly lateMs?: number; readonly probe?: boolean }
    | { readonly kind: 'role'; readonly target: Target; readonly wanted: 'voter' | 'learner' | 'none' }
    /**
     * Waits for a short moment and ends a process in it. `change`: when a change of the configuration is proposed; the
     * leader's messages are lost from then on. `snapshot`: when a snapshot has arrived and is about to be installed.
     * `election`: when it has become the leader.
     */
    | {
        readonly kind: 'ambush';
        readonly moment: 'change' | 'snapshot' | 'election';
        readonly power: boolean;
        readonly afterMs: number;
        readonly downMs: number;
      }
    /** Waits until this many batches of a state are unsynced, and cuts the power of that machine, or of all. */
    | { readonly kind: 'catch-unsynced'; readonly batches: number; readonly all: boolean; readonly downMs: number }
    | { readonly kind: 'compact-log'; readonly target: Target; readonly keep: number }
  );

export type FaultKind = Fault['kind'];

/** The label of a fault in the statistics: its kind and variant. */
export function sortOf(fault: Fault): string {
  const { kind } = fault;
  switch (kind) {
    case 'crash':
    case 'crash-all':
      return `${kind}: ${fault.power ? 'power' : 'kill'}`;
    case 'isolate':
      return `${kind}: ${fault.ways}`;
    case 'reset':
      return `${kind}: ${fault.late ? 'late' : 'lost'}`;
    case 'write-error':
      return `${kind}: ${fault.code}`;
    case 'damage':
    case 'damage-state':
      return `${kind}: ${fault.how}`;
    case 'transfer':
      return `${kind}: ${fault.lateMs ? 'late' : 'prompt'}`;
    case 'role':
      return `${kind}: ${fault.wanted}`;
    case 'ambush':
      return `${kind}: ${fault.moment}`;
    case 'catch-unsynced':
      return `${kind}: ${fault.all ? 'all' : 'one'}`;
    default:
      return kind;
  }
}

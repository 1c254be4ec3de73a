/** The plan of a corruption run: a few voters whose states and logs are corrupted while they run, restart and are cut off. */
import { Random } from '../random.js';

const STATE_CORRUPTIONS = [
  'flip-value',
  'zero-sector',
  'truncate-file',
  'flip-record',
  'lose-records',
  'revive-record',
  'flip-small-record',
  'lose-small-record',
  'refuse-writes',
] as const;
const LOG_CORRUPTIONS = ['flip-log-write', 'lose-log-write'] as const;
export const CORRUPTIONS = [...STATE_CORRUPTIONS, ...LOG_CORRUPTIONS];
export type LogCorruptionKind = (typeof LOG_CORRUPTIONS)[number];
export type CorruptionKind = (typeof CORRUPTIONS)[number];

const OUTAGES = ['kill', 'power-cut', 'stop', 'isolate'] as const;

export type CorruptionFault = {
  readonly at: number;
  /** The position of a machine. */
  readonly target: number | 'all';
} & (
  | { readonly kind: CorruptionKind; readonly seed: number }
  | { readonly kind: (typeof OUTAGES)[number]; readonly ms: number }
  | { readonly kind: 'export' | 'defragment' }
);

export interface CorruptionPlan {
  readonly setup: { readonly seed: number; readonly voters: number; readonly scrubIntervalMs: number };
  readonly faults: readonly CorruptionFault[];
}

export const FAULTS_MS = 120_000;

export function corruptionPlanOf(seed: number): CorruptionPlan {
  const random = Random.of(seed, 'corruption');
  const setup = { seed, voters: random.pick([2, 3, 3, 3, 5]), scrubIntervalMs: random.pick([10_000, 30_000]) };
  const faults: CorruptionFault[] = [];
  for (let at = 0; at < FAULTS_MS; at += random.integer(50, 4_000)) {
    const target = random.chance(0.3) ? 'all' : random.below(setup.voters);
    const draw = random.unit();
    if (draw < 0.7) faults.push({ at, target, kind: random.pick(STATE_CORRUPTIONS), seed: random.word() });
    else if (draw < 0.85) faults.push({ at, target, kind: random.pick(['export', 'defragment'] as const) });
    else faults.push({ at, target, kind: random.pick(OUTAGES), ms: random.integer(100, 8_000) });
  }
  return { setup, faults: withLogFaults(faults, Random.of(seed, 'log corruption')) };
}

/** The log is compacted within seconds, so most of its faults come just before an outage. */
function withLogFaults(faults: readonly CorruptionFault[], random: Random): CorruptionFault[] {
  return faults.flatMap((fault) => {
    if (!random.chance('ms' in fault ? 0.6 : 0.1)) return fault;
    return [{ at: fault.at, target: fault.target, kind: random.pick(LOG_CORRUPTIONS), seed: random.word() }, fault];
  });
}

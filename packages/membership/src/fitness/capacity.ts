/** Checks that a machine can hold the present state with a margin. `shortfall.ts` covers its capacity for growth. */
import type { MachineProfile, StateSize } from '../view/inspection.js';
import { reason, type VerdictReason } from './reason.js';

const MIB = 1024 * 1024;
/** Machines of one kind differ a little, so this share of a voter's capacity counts as the same size. */
export const SAME_SIZE = 0.75;
/** One full voter stops everyone's writes, so a smaller machine must not start out more than 80% full. */
const MARGIN = 1.25;
/** Files are larger than their records. */
const DISK_OVERHEAD = 1.1;

export const RESOURCES = [
  { field: 'diskBytes', code: 'disk', name: 'disk space', remedy: 'Free or enlarge its disk.' },
  { field: 'heapBytes', code: 'memory', name: 'heap', remedy: 'Raise its --max-old-space-size.' },
  { field: 'totalBytes', code: 'memory', name: 'memory', remedy: 'Give it more memory.' },
] as const;

/** `voters` are the other voters whose profiles are known. */
export function capacityReasons(
  own: MachineProfile,
  voters: readonly MachineProfile[],
  state: StateSize,
): VerdictReason[] {
  if (!own.canWrite) return [reason('disk', 'blocks', 'it cannot write to its disk', 'Free or replace its disk.')];
  if (voters.length === 0) return [];
  const reasons = RESOURCES.flatMap(({ field, code, name, remedy }) => {
    const has = own[field] ?? Number.POSITIVE_INFINITY;
    const smallest = Math.min(...voters.map((voter) => voter[field] ?? Number.POSITIVE_INFINITY));
    const used = usedBytes(state, field);
    // Voters can be replaced by their equals, even if they have no margin themselves or their memory is full.
    const isFull = code === 'memory' && used > smallest;
    const needed = Math.max(isFull ? 0 : used, Math.min(MARGIN * used, SAME_SIZE * smallest));
    if (has >= needed) return [];
    return reason(code, 'blocks', `it has ${inMib(has)} of ${name} for the state, and needs ${inMib(needed)}`, remedy);
  });
  if (own.quotaBytes < Math.min(MARGIN * state.bytes, ...voters.map(({ quotaBytes }) => quotaBytes))) {
    const text = `its --quota-backend-bytes is ${own.quotaBytes}, and the state already takes ${state.bytes}`;
    reasons.push(reason('setting', 'blocks', text, "Restart it with the voters' --quota-backend-bytes."));
  }
  return reasons;
}

export function usedBytes(state: StateSize, field: (typeof RESOURCES)[number]['field']): number {
  return field === 'diskBytes' ? DISK_OVERHEAD * state.bytes : state[field];
}

export function inMib(bytes: number): string {
  return `${(bytes / MIB).toFixed(1)} MiB`;
}

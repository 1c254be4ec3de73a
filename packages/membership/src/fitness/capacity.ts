/**
 * Checks a machine's disk and memory. It must hold the present state, and have space for the state to grow to the quota.
 * It never needs more for that growth than the voters have themselves.
 */
import type { MachineProfile, StateSize } from '../view/inspection.js';
import { reason, type VerdictReason } from './reason.js';

const MIB = 1024 * 1024;
/** Machines of one kind differ a little, so this share of the smallest voter counts as the same size. */
const SAME_SIZE = 0.75;
/** Files are larger than their records. */
const DISK_OVERHEAD = 1.1;
/** The memory that a state with typical keys and values takes, as a share of its size. */
const MEMORY_SHARE = 1 / 8;

const RESOURCES = [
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
  const quotaBytes = Math.min(...voters.map((voter) => voter.quotaBytes));
  return RESOURCES.flatMap(({ field, code, name, remedy }) => {
    const has = own[field] ?? Number.POSITIVE_INFINITY;
    const smallest = Math.min(...voters.map((voter) => voter[field] ?? Number.POSITIVE_INFINITY));
    const used = field === 'diskBytes' ? DISK_OVERHEAD * state.bytes : state[field];
    const atQuota = field === 'diskBytes' ? quotaBytes : MEMORY_SHARE * quotaBytes;
    // Voters whose memory is full refuse puts, and can still be replaced by their equals.
    const now = code === 'memory' && used > smallest ? SAME_SIZE * smallest : used;
    const later = Math.min(Math.max(atQuota, 2 * used), SAME_SIZE * smallest);
    if (has >= now && (has >= later || state.staysSmall)) return [];
    const text = `it has ${inMib(has)} of ${name} for the state`;
    return has < now
      ? reason(code, 'blocks', `${text}, which takes ${inMib(used)}`, remedy)
      : reason(code, 'limits', `${text}, and needs ${inMib(later)} for its growth to the quota`, remedy);
  });
}

function inMib(bytes: number): string {
  return `${(bytes / MIB).toFixed(1)} MiB`;
}

/** The list of all leases, for an answer. If there are very many, they are listed while the answer is sent. */
import { LeaseStatus } from '@understudy/protocol';
import { StreamedList } from '@understudy/rpc-server';

/** Fewer are listed at once. */
const MANY = 1000;
const LEASES_A_STEP = 5000;

/** `ids` must not change afterwards. */
export function listLeases(ids: BigInt64Array): readonly LeaseStatus[] | StreamedList<LeaseStatus> {
  return ids.length > MANY ? new LeaseList(ids) : statusesOf(ids);
}

function statusesOf(ids: BigInt64Array): LeaseStatus[] {
  return Array.from(ids, (id) => ({ id }));
}

class LeaseList extends StreamedList<LeaseStatus> {
  readonly #ids: BigInt64Array;
  #measured = 0;
  #taken = 0;

  constructor(ids: BigInt64Array) {
    super();
    this.#ids = ids;
  }

  measure(add: (bytes: number) => void): boolean {
    const status = { id: 0n };
    const end = Math.min(this.#measured + LEASES_A_STEP, this.#ids.length);
    for (; this.#measured < end; this.#measured++) {
      status.id = this.#ids[this.#measured] as bigint;
      add(LeaseStatus.sizeOf(status));
    }
    return end < this.#ids.length;
  }

  next(): readonly LeaseStatus[] | null {
    const statuses = statusesOf(this.#ids.subarray(this.#taken, this.#taken + LEASES_A_STEP));
    this.#taken += statuses.length;
    return statuses.length > 0 ? statuses : null;
  }

  close(): void {
    // Nothing is held for it.
  }
}

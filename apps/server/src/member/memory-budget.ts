/**
 * Refuses what would not fit into memory, before it is proposed. The limit is that of the voter with the least memory:
 * a small learner or reader must not stop the cluster. Nothing is refused for memory when it is applied, since all members
 * must apply alike.
 */

import { formatId, isLearner } from '@understudy/cluster/internal/tables';
import type { Memory, WriteSize } from '@understudy/mvcc';
import { AuthService, etcdErrors, type MethodDescriptor, RpcError, StatusCode } from '@understudy/protocol';
import { commands, type ReplicatedState } from '@understudy/state-machine';
import type { Logger } from '../telemetry/logger.js';

const MIB = 1024 * 1024;
const NO_LIMIT: Memory = { heapBytes: Number.POSITIVE_INFINITY, totalBytes: Number.POSITIVE_INFINITY };
/** One write may take this share of the limit in addition to the state. */
const SHARE = 0.5;
/** The state and one deletion may take this share together. The deletion may always take the least share. */
const DELETION_SHARE = { withState: 1.6, least: 0.25 };
/** A deletion of all keys takes less than this many times their memory in the state. */
const DELETION_FACTOR = 2;
/**
 * A compaction keeps the deletions of its own revision, and only a write makes a later one. So deleted keys count less:
 * deleting all keys and compacting must free enough memory for that write.
 */
const DELETED_DISCOUNT = 0.25;
/** Events that are read and not yet sent may take this share, once for new ones and once for those from history. */
const GATHERED_SHARE = 1 / 16;
const MIN_GATHERED_BYTES = MIB;
/** Below this cluster version, a member may run a release that builds the answer to every write. */
const LOCAL_ANSWERS_VERSION = 6;
/** A refusal is logged at most so often. */
const LOG_INTERVAL_MS = 10_000;

const HEAP = { field: 'heapBytes', name: 'heap', remedy: 'raise its --max-old-space-size' } as const;
const TOTAL = { field: 'totalBytes', name: 'memory', remedy: 'give it more memory' } as const;
const { userAdd, userGrantRole, roleAdd, roleGrantPermission } = AuthService.methods;
const ADDING: ReadonlySet<object> = new Set([userAdd, userGrantRole, roleAdd, roleGrantPermission]);

type Limit = ReplicatedState['ladder']['memoryLimits'][number];

export interface MemoryBudgetDeps {
  /** This member's id. */
  readonly id: number;
  readonly state: ReplicatedState;
  readonly logger: Logger;
  /** Absent: this member has none. */
  readonly memoryLimit?: Memory | undefined;
  /** See `Environment`. */
  readonly isUnattended?: boolean | undefined;
}

export class MemoryBudget {
  readonly #deps: MemoryBudgetDeps;
  /** The limit of this process. It overrides what the member published before a restart. */
  readonly own: Limit;
  #loggedAtMs = Number.NEGATIVE_INFINITY;

  constructor(deps: MemoryBudgetDeps) {
    this.#deps = deps;
    this.own = { memberId: deps.id, ...(deps.memoryLimit ?? NO_LIMIT) };
  }

  /** The limit for the answer to a call that has no budget, such as one from within the process. */
  get maxAnswerBytes(): number {
    return Math.min(this.own.heapBytes, SHARE * this.own.totalBytes);
  }

  /** Why the state must not grow; null if it may. */
  shortage(): string | null {
    const excess = this.#excessOfAny(this.#counted(), 1);
    return excess === null ? null : `keys, versions, leases and users take ${excess}, or compact and delete`;
  }

  /** The used share of the tightest limit. Above 1, there is a `shortage`. A discount of 1 leaves out deleted keys. */
  usedShare(deletedDiscount = DELETED_DISCOUNT): number {
    const { ladder, confState } = this.#deps.state;
    const { heapBytes, totalBytes } = this.#counted(deletedDiscount);
    const shares = [this.own, ...ladder.memoryLimits.filter(({ memberId }) => memberId !== this.own.memberId)]
      .filter(({ memberId }) => !isLearner(confState, memberId))
      .flatMap((limit) => [heapBytes / limit.heapBytes, totalBytes / limit.totalBytes]);
    return Math.max(0, ...shares);
  }

  /** Why this member's own memory is too small for the state; null if it is not. Only a voter's stops writes. */
  ownShortage(): string | null {
    const excess = this.#excess(this.#deps.state.mvcc.memory(), 1, this.own);
    return excess === null ? null : `the state takes ${excess}`;
  }

  /** Logs the reason if there is none: clients get etcd's error, which does not have it. */
  hasRoom(): boolean {
    return !this.#isRefused(this.shortage());
  }

  /** Checks what `hasRoom` does not cover; null if the command may be proposed. */
  refusal(command: object, request: object): RpcError | null {
    return this.#isRefused(this.#fullTable(command, request)) ? RpcError.from(etcdErrors.noSpace) : null;
  }

  /** False if even a deletion of all keys fits, so that deletions need not be counted. */
  get limitsDeletions(): boolean {
    return this.#excessOfDeletion(DELETION_FACTOR * this.#deps.state.mvcc.memory().totalBytes) !== null;
  }

  /** Throws an RpcError if a write would need too much memory on the members that do not answer it. */
  demandOfVoters({ responseBytes, rewrittenBytes, deletionBytes }: WriteSize): void {
    const deletion = deletionBytes > 0 ? this.#excessOfDeletion(deletionBytes) : null;
    if (deletion !== null) throw tooLarge(`the state and this deletion would take ${deletion}`);
    const rewritten =
      rewrittenBytes > 0 ? this.#excessOfAny({ heapBytes: 0, totalBytes: rewrittenBytes }, SHARE) : null;
    if (rewritten !== null) throw tooLarge(`the values that ignore_value keeps would take ${rewritten}`);
    if (responseBytes === 0 || this.#deps.state.version >= LOCAL_ANSWERS_VERSION) return;
    const excess = this.#excessOfAny({ heapBytes: responseBytes, totalBytes: responseBytes }, SHARE);
    if (excess !== null) throw tooLarge(`the answer would take ${excess}`);
  }

  answerTooLarge(maxBytes: number): RpcError {
    const member = this.#nameOf(this.own.memberId);
    const excess = `more than the ${inMib(maxBytes)} of memory that member ${member} has for one answer`;
    return tooLarge(`the answer would take ${excess}: ${TOTAL.remedy}`);
  }

  #excessOfDeletion(bytes: number): string | null {
    if (this.#excessOfAny({ heapBytes: 0, totalBytes: bytes }, DELETION_SHARE.least) === null) return null;
    const totalBytes = bytes + this.#deps.state.mvcc.memory().totalBytes;
    return this.#excessOfAny({ heapBytes: 0, totalBytes }, DELETION_SHARE.withState);
  }

  #counted(deletedDiscount = DELETED_DISCOUNT): Memory {
    const { heapBytes, totalBytes, deleted } = this.#deps.state.mvcc.memory();
    return {
      heapBytes: heapBytes - deletedDiscount * deleted.heapBytes,
      totalBytes: totalBytes - deletedDiscount * deleted.totalBytes,
    };
  }

  #fullTable(command: object, request: object): string | null {
    const { mvcc } = this.#deps.state;
    if (command === commands.leaseGrant) return mvcc.memory().isFullOfLeases ? 'there are too many leases' : null;
    if (command !== commands.changeAuth || !ADDING.has((request as { method: MethodDescriptor }).method)) return null;
    return mvcc.memory().isFullOfUsers ? 'there are too many users, roles and permissions' : this.shortage();
  }

  #excessOfAny(memory: Memory, share: number): string | null {
    const { ladder, confState } = this.#deps.state;
    let excess = isLearner(confState, this.own.memberId) ? null : this.#excess(memory, share, this.own);
    for (const limit of ladder.memoryLimits) {
      if (limit.memberId !== this.own.memberId && !isLearner(confState, limit.memberId))
        excess ??= this.#excess(memory, share, limit);
    }
    return excess;
  }

  #excess(memory: Memory, share: number, limit: Limit): string | null {
    if (memory.heapBytes <= share * limit.heapBytes && memory.totalBytes <= share * limit.totalBytes) return null;
    const resource = memory.heapBytes > share * limit.heapBytes ? HEAP : TOTAL;
    const { field, name } = resource;
    // Without flags, the heap's limit follows the memory of the machine.
    const { remedy } = this.#deps.isUnattended ? TOTAL : resource;
    const member = this.#nameOf(limit.memberId);
    return `${inMib(memory[field])} of ${name}, and member ${member} has ${inMib(share * limit[field])} for that: ${remedy}`;
  }

  #nameOf(memberId: number): string {
    return this.#deps.state.members.get(memberId)?.name || formatId(memberId);
  }

  #isRefused(reason: string | null): boolean {
    if (reason === null) return false;
    if (performance.now() - this.#loggedAtMs >= LOG_INTERVAL_MS) {
      this.#loggedAtMs = performance.now();
      this.#deps.logger.warn({ reason }, 'refusing writes for lack of memory');
    }
    return true;
  }
}

/** See the option of `Mvcc`. */
export function maxGatheredBytes({ heapBytes, totalBytes }: Memory): number {
  return Math.max(MIN_GATHERED_BYTES, Math.floor(GATHERED_SHARE * Math.min(heapBytes, totalBytes)));
}

function tooLarge(reason: string): RpcError {
  const text = `understudy: ${reason}, or ask for fewer keys at a time`;
  return new RpcError(StatusCode.RESOURCE_EXHAUSTED, text, { outcome: 'not-applied', retryable: false });
}

function inMib(bytes: number): string {
  return `${(bytes / MIB).toFixed(1)} MiB`;
}

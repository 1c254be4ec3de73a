/**
 * Refuses what would not fit into memory, before it is proposed. The limit is that of the voter with the least memory:
 * a small learner or reader must not stop the cluster. Nothing is refused for memory when it is applied, since all members
 * must apply alike.
 */

import { formatId, isLearner } from '@understudy/cluster/internal/tables';
import type { Memory } from '@understudy/mvcc';
import {
  AuthService,
  type DeleteRangeRequest,
  etcdErrors,
  type MethodDescriptor,
  RpcError,
  StatusCode,
  type TxnRequest,
} from '@understudy/protocol';
import { commands, type ReplicatedState } from '@understudy/state-machine';
import type { Logger } from '../telemetry/logger.js';

const MIB = 1024 * 1024;
const NO_LIMIT: Memory = { heapBytes: Number.POSITIVE_INFINITY, totalBytes: Number.POSITIVE_INFINITY };
/** One answer may take this share of the limit in addition to the state, and so may all watches together. */
const SHARE = 0.5;
/**
 * A compaction keeps the deletions of its own revision, and only a write makes a later one. So deleted keys count less:
 * deleting all keys and compacting must free enough memory for that write.
 */
const DELETED_DISCOUNT = 0.25;
/** The heap that one watch uses. */
const WATCH_BYTES = 1200;
const EVENT_BYTES = 400;
const LISTED_KEY_BYTES = 160;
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

  /** The most watches on this member. */
  get maxWatches(): number {
    return Math.floor((SHARE * this.own.heapBytes) / WATCH_BYTES);
  }

  /** The most events of one revision for a watch on this member. */
  get maxEvents(): number {
    return Math.floor((SHARE * this.own.heapBytes) / EVENT_BYTES);
  }

  /** Why the state must not grow; null if it may. */
  shortage(): string | null {
    const excess = this.#excessOfAny(this.#counted(), 1);
    return excess === null ? null : `keys, versions, leases and users take ${excess}, or compact and delete`;
  }

  /** The used share of the tightest limit. Above 1, there is a `shortage`. */
  usedShare(): number {
    const { ladder, confState } = this.#deps.state;
    const { heapBytes, totalBytes } = this.#counted();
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
    if (command === commands.txn) return this.#refuseWrite(request as TxnRequest);
    if (command === commands.deleteRange && (request as DeleteRangeRequest).prevKv) {
      const success = [{ requestDeleteRange: request as DeleteRangeRequest }];
      return this.#refuseWrite({ compare: [], success, failure: [] });
    }
    return this.#isRefused(this.#fullTable(command, request)) ? RpcError.from(etcdErrors.noSpace) : null;
  }

  /** Throws an RpcError if the answer to a read would take too much of this member's memory. */
  demandForAnswer(memory: Memory): void {
    const excess = this.#excess(memory, SHARE, this.own);
    if (excess !== null) throw answerTooLarge(excess);
  }

  /** The same for the list of the keys of a lease. */
  demandForKeysOf(lease: bigint): void {
    let heapBytes = 0;
    this.#deps.state.mvcc.everyLeasedKey(lease, ({ length }) => {
      heapBytes += LISTED_KEY_BYTES + length;
      return true;
    });
    this.demandForAnswer({ heapBytes, totalBytes: heapBytes });
  }

  #counted(): Memory {
    const { heapBytes, totalBytes, deleted } = this.#deps.state.mvcc.memory();
    return {
      heapBytes: heapBytes - DELETED_DISCOUNT * deleted.heapBytes,
      totalBytes: totalBytes - DELETED_DISCOUNT * deleted.totalBytes,
    };
  }

  /** Every member makes the response to a write, and again after a restart. */
  #refuseWrite(request: TxnRequest): RpcError | null {
    const excess = this.#excessOfAny(this.#deps.state.mvcc.memoryOfResponse(request), SHARE);
    return excess === null ? null : answerTooLarge(excess);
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
    const member = this.#deps.state.members.get(limit.memberId)?.name || formatId(limit.memberId);
    return `${inMib(memory[field])} of ${name}, and member ${member} has ${inMib(share * limit[field])} for that: ${remedy}`;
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

function answerTooLarge(excess: string): RpcError {
  const text = `understudy: the answer would take ${excess}, or ask for fewer keys at a time`;
  return new RpcError(StatusCode.RESOURCE_EXHAUSTED, text, { outcome: 'not-applied', retryable: false });
}

function inMib(bytes: number): string {
  return `${(bytes / MIB).toFixed(1)} MiB`;
}

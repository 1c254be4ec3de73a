/**
 * Calls whose clients require a leader, as with etcd's WithRequireLeader. They are refused after one election timeout
 * without a leader. Open streams end after three, so that a watch on an isolated member does not hang unnoticed.
 */
import { etcdErrors, RpcError } from '@understudy/protocol';
import type { StreamHandler, StreamSink } from '@understudy/rpc-server';
import type { Member } from '../member/member.js';

/** The number of checks without a leader, one election timeout apart, after which the streams end. */
const MAX_CHECKS = 3;

/** A reader never campaigns, so it keeps the id of a lost leader. It has no leader if none confirms its data for this long. */
export function leaderlessAfterMs({ config }: Pick<Member, 'config'>): number {
  return MAX_CHECKS * config.electionTimeoutMs;
}

interface Tracked {
  readonly sink: StreamSink;
  /** Null while it is being opened. */
  handler: StreamHandler | null;
}

export class LeaderRequired {
  readonly #member: Pick<Member, 'node' | 'config'>;
  readonly #streams = new Set<Tracked>();
  /** Runs while there are streams. */
  #timer: NodeJS.Timeout | null = null;
  #checksWithoutLeader = 0;
  #leaderLostAtMs = Number.NEGATIVE_INFINITY;

  constructor(member: Pick<Member, 'node' | 'config'>) {
    this.#member = member;
    let hadLeader = member.node.leader !== 0;
    member.node.on('leader-change', ({ leader }) => {
      if (hadLeader) this.#leaderLostAtMs = performance.now();
      hadLeader = leader !== 0;
    });
  }

  /**
   * Throws an RpcError if there is no leader, except during a failover. The clients of a crashed leader reconnect just
   * then, and etcd's client does not resume a watch that is refused.
   */
  demand(): void {
    const { node, config } = this.#member;
    if (node.leader !== 0 || performance.now() - this.#leaderLostAtMs < config.electionTimeoutMs) return;
    throw RpcError.from(etcdErrors.noLeader);
  }

  /** Opens a stream under guard. Throws as `demand` does. */
  open(sink: StreamSink, opener: (sink: StreamSink) => StreamHandler): StreamHandler {
    this.demand();
    const tracked: Tracked = { sink, handler: null };
    const handler = opener({
      send: (message) => sink.send(message),
      end: (error) => {
        this.#forget(tracked);
        sink.end(error);
      },
    });
    tracked.handler = handler;
    this.#streams.add(tracked);
    this.#timer ??= setInterval(() => this.#check(), this.#member.config.electionTimeoutMs);
    return {
      onMessage: (message) => handler.onMessage(message),
      onDrain: () => handler.onDrain(),
      onHalfClose: () => handler.onHalfClose(),
      onClose: () => {
        this.#forget(tracked);
        handler.onClose();
      },
    };
  }

  #check(): void {
    this.#checksWithoutLeader = this.#member.node.leader === 0 ? this.#checksWithoutLeader + 1 : 0;
    if (this.#checksWithoutLeader < MAX_CHECKS) return;
    for (const tracked of [...this.#streams]) {
      this.#forget(tracked);
      tracked.sink.end(RpcError.from(etcdErrors.noLeader));
      tracked.handler?.onClose();
    }
  }

  #forget(tracked: Tracked): void {
    this.#streams.delete(tracked);
    if (this.#streams.size > 0 || this.#timer === null) return;
    clearInterval(this.#timer);
    this.#timer = null;
    this.#checksWithoutLeader = 0;
  }
}

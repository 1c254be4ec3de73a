/**
 * Streams whose clients require a leader, as with etcd's WithRequireLeader. They are refused if there is none, and
 * ended after three election timeouts without one, so that a watch on an isolated member does not hang unnoticed.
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

  constructor(member: Pick<Member, 'node' | 'config'>) {
    this.#member = member;
  }

  /** Opens a stream under guard. Throws an RpcError if there is no leader now. */
  open(sink: StreamSink, opener: (sink: StreamSink) => StreamHandler): StreamHandler {
    if (this.#member.node.leader === 0) throw RpcError.from(etcdErrors.noLeader);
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

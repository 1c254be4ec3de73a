/**
 * The watch streams of a reader. A client cannot tell a quiet key from a reader that is cut off or far behind, so the
 * streams are refused and ended while the reader's data may be too old. One check serves all of them.
 */
import { etcdErrors, RpcError, StatusCode, WatchService } from '@understudy/protocol';
import type { Call, StreamHandler, StreamSink } from '@understudy/rpc-server';
import { DeferredStream } from '../dispatch/deferred-stream.js';
import { leaderlessAfterMs } from '../dispatch/leader-required.js';
import type { Member } from '../member/member.js';

/** The limit without `--max-staleness`, in election timeouts: streams outlast an election of several rounds. */
const DEFAULT_LIMIT = 10;
const MIN_INTERVAL_MS = 50;

type Opener = (sink: StreamSink) => StreamHandler;

/** Returns the function that opens a stream under the limit that applies to its call. */
export function readerWatches(member: Member): (sink: StreamSink, call: Call, opener: Opener) => StreamHandler {
  const limitMs = member.config.maxStalenessMs || DEFAULT_LIMIT * member.config.electionTimeoutMs;
  const leaderMs = leaderlessAfterMs(member);
  const plain = new FreshStreams(member, limitMs, () => tooOld(limitMs));
  // etcd's clients resume a watch silently after any other UNAVAILABLE, and these callers have asked to be told.
  const led = new FreshStreams(member, Math.min(limitMs, leaderMs), () =>
    (member.staleness.boundMs ?? Number.POSITIVE_INFINITY) > leaderMs
      ? RpcError.from(etcdErrors.noLeader)
      : tooOld(limitMs),
  );
  return (sink, call, opener) => (call.requireLeader === true ? led : plain).open(sink, call, opener);
}

function tooOld(limitMs: number): RpcError {
  const text = `understudy: this reader may be more than ${limitMs} ms behind, the limit for watches (--max-staleness)`;
  return new RpcError(StatusCode.UNAVAILABLE, text, { retryable: true, outcome: 'not-applied' });
}

class FreshStreams {
  readonly #refusal: () => RpcError;
  readonly #member: Member;
  readonly #limitMs: number;
  readonly #intervalMs: number;
  readonly #streams = new Map<StreamHandler, StreamSink>();
  /** Runs while there are streams. */
  #timer: NodeJS.Timeout | undefined;

  constructor(member: Member, limitMs: number, refusal: () => RpcError) {
    const { electionTimeoutMs } = member.config;
    this.#member = member;
    this.#limitMs = limitMs;
    this.#refusal = refusal;
    this.#intervalMs = Math.max(MIN_INTERVAL_MS, Math.min(this.#limitMs / 2, electionTimeoutMs));
  }

  open(sink: StreamSink, call: Call, opener: Opener): StreamHandler {
    const opening = this.#member.staleness.isWithin(this.#limitMs).then((isFresh) => {
      if (!isFresh) throw this.#refusal();
      return this.#track(sink, opener);
    });
    return new DeferredStream({ method: WatchService.methods.watch, sink, call }, opening);
  }

  #track(sink: StreamSink, opener: Opener): StreamHandler {
    const handler = opener({
      send: (message) => sink.send(message),
      end: (error) => {
        this.#close(handler);
        sink.end(error);
      },
    });
    this.#streams.set(handler, sink);
    this.#timer ??= setInterval(() => void this.#check(), this.#intervalMs);
    return {
      onMessage: (message) => handler.onMessage(message),
      onDrain: () => handler.onDrain(),
      onHalfClose: () => handler.onHalfClose(),
      onClose: () => this.#close(handler),
    };
  }

  async #check(): Promise<void> {
    if (await this.#member.staleness.isWithin(this.#limitMs)) return;
    const error = this.#refusal();
    for (const [handler, sink] of this.#streams) {
      this.#close(handler);
      sink.end(error);
    }
  }

  #close(handler: StreamHandler): void {
    if (this.#streams.delete(handler)) handler.onClose();
    if (this.#streams.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }
}

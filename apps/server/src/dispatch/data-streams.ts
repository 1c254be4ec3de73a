/** Ends the open streams of keys and leases when a migration begins, or when this member's state is outvoted. */
import { type MethodDescriptor, RpcError, type RpcStatus } from '@understudy/protocol';
import type { StreamHandler, StreamSink } from '@understudy/rpc-server';
import { STATE_LOST } from '../member/errors.js';
import { CLOSED_FOR_MIGRATION, type Closable, isClosed } from '../member/migration-status.js';
import { isDataMethod } from '../migration/migration-gate.js';

export class DataStreams {
  readonly #member: Closable;
  /** Each function closes a stream. Null before the first. */
  #ends: Set<(refusal: RpcStatus) => void> | null = null;

  constructor(member: Closable) {
    this.#member = member;
  }

  /** Opens a stream that the dispatcher has admitted. */
  open(method: MethodDescriptor, sink: StreamSink, opener: (sink: StreamSink) => StreamHandler): StreamHandler {
    if (!isDataMethod(method)) return opener(sink);
    const ends = this.#ends ?? this.#endWhenRefused();
    const end = (refusal: RpcStatus): void => {
      if (!ends.delete(end)) return;
      sink.end(RpcError.from(refusal));
      handler.onClose();
    };
    let hasEnded = false;
    let cutBy: RpcStatus | null = null;
    const handler = opener({
      send: (message) => {
        // A received snapshot is in use before it is announced.
        cutBy ??= this.#refusal();
        if (cutBy === null) return sink.send(message);
        queueMicrotask(end.bind(null, cutBy));
        return false;
      },
      end: (error) => {
        hasEnded = true;
        ends.delete(end);
        sink.end(cutBy === null ? error : RpcError.from(cutBy));
      },
    });
    if (!hasEnded) ends.add(end);
    return {
      onMessage: (message) => handler.onMessage(message),
      onDrain: () => handler.onDrain(),
      onHalfClose: () => handler.onHalfClose(),
      onClose: () => {
        ends.delete(end);
        handler.onClose();
      },
    };
  }

  #refusal(): RpcStatus | null {
    if (this.#member.state.isOutvoted) return STATE_LOST;
    return isClosed(this.#member) ? CLOSED_FOR_MIGRATION : null;
  }

  #endWhenRefused(): Set<(refusal: RpcStatus) => void> {
    const ends = new Set<(refusal: RpcStatus) => void>();
    const check = (): void => {
      const refusal = this.#refusal();
      if (refusal !== null) for (const end of [...ends]) end(refusal);
    };
    this.#member.state.on('ladder', check);
    this.#member.state.on('outvoted', check);
    this.#ends = ends;
    return ends;
  }
}

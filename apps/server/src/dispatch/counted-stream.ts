/** Counts the messages and the end of a stream, whichever side ends it. */
import { type MethodDescriptor, StatusCode } from '@understudy/protocol';
import { type StreamHandler, type StreamSink, toRpcError } from '@understudy/rpc-server';
import { fromState } from '../member/errors.js';
import type { RpcCounts } from '../telemetry/rpc-counts.js';

/** Throws what `open` throws. */
export function countStream(
  counts: RpcCounts,
  method: MethodDescriptor,
  sink: StreamSink,
  open: (sink: StreamSink) => StreamHandler,
): StreamHandler {
  const beganMs = counts.now();
  let over = false;
  const end = (code: StatusCode): void => {
    if (over) return;
    over = true;
    counts.handled(method, code, beganMs);
  };
  counts.started(method);
  const counted: StreamSink = {
    send: (message) => {
      counts.sent(method);
      return sink.send(message);
    },
    end: (error) => {
      const failed = error === undefined ? undefined : toRpcError(fromState(error));
      end(failed?.code ?? StatusCode.OK);
      sink.end(failed);
    },
  };
  let handler: StreamHandler;
  try {
    handler = open(counted);
  } catch (error) {
    end(toRpcError(error).code);
    throw error;
  }
  return {
    onMessage: (message) => {
      counts.received(method);
      handler.onMessage(message);
    },
    onDrain: () => handler.onDrain(),
    onHalfClose: () => handler.onHalfClose(),
    onClose: () => {
      end(StatusCode.CANCELLED);
      handler.onClose();
    },
  };
}

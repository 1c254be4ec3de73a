/** Sends long messages on the stream of a call: encoded in pieces, and no faster than the client takes them. */
import { GRPC_PREFIX_BYTES, RpcError, StatusCode } from '@understudy/protocol';
import type { AnswerPieces } from '../calls/answer-pieces.js';
import type { Http2Stream } from '../http2/http2-stream.js';
import type { CallAccount } from '../memory/call-account.js';
import { scheduled } from '../memory/scheduled-pieces.js';
import { HEADERS } from './grpc-answer.js';
import type { GrpcConnection } from './grpc-connection.js';

/** A message's length has 32 bits. */
const MAX_MESSAGE_BYTES = 2 ** 32 - 1;

export class LongMessageSender {
  readonly #session: GrpcConnection;
  readonly #stream: Http2Stream;
  readonly #memory: CallAccount;
  /** Continues when the client takes more. */
  #goOn: (() => void) | null = null;
  /** The rest of the message that has been begun. */
  #unsentBytes = 0;

  constructor(session: GrpcConnection, stream: Http2Stream, memory: CallAccount) {
    this.#memory = memory;
    this.#session = session;
    this.#stream = stream;
  }

  get isWithinMessage(): boolean {
    return this.#unsentBytes > 0;
  }

  /** To be called when the stream can take more, and when the call is over. */
  resume(): void {
    const goOn = this.#goOn;
    this.#goOn = null;
    goOn?.();
  }

  /**
   * Resolves with false if there is no room for more, or if the call was over before everything was sent. Rejects with an
   * RpcError if the message is too long, or `cover` throws; nothing was sent then. `cover` gets the bytes of the
   * message that are in memory.
   */
  async send(pieces: AnswerPieces, isOver: () => boolean, cover: (bytes: number) => void): Promise<boolean> {
    try {
      for await (const _ of scheduled(this.#session, pieces.measure())) if (isOver()) break;
      if (isOver()) return false;
      const refusal = refusalOfLength(pieces.bytes);
      if (refusal !== null) throw refusal;
      cover(pieces.bytes - pieces.streamedBytes);
      if (!this.#stream.headersSent) this.#stream.sendHeaders(HEADERS);
      this.#unsentBytes = pieces.bytes;
      let hasRoom = this.#stream.sendData(grpcPrefix(pieces.bytes));
      for await (const piece of scheduled(this.#session, pieces.encoded(), this.#memory)) {
        if (isOver()) return false;
        this.#unsentBytes -= piece.length;
        hasRoom = this.#stream.sendData(piece);
        this.#session.sent(piece.length);
        if (!hasRoom) await this.#writable();
      }
      return !isOver();
    } finally {
      pieces.close();
    }
  }

  #writable(): Promise<void> {
    return new Promise((resolve) => {
      this.#goOn = resolve;
    });
  }
}

function refusalOfLength(bytes: number): RpcError | null {
  if (bytes <= MAX_MESSAGE_BYTES) return null;
  const text = `the answer of ${bytes} bytes is longer than a gRPC message can be; ask for it in parts`;
  return new RpcError(StatusCode.RESOURCE_EXHAUSTED, text);
}

/** What stands before a message that is not compressed. */
function grpcPrefix(bytes: number): Uint8Array {
  const prefix = Buffer.alloc(GRPC_PREFIX_BYTES);
  prefix.writeUInt32BE(bytes, 1);
  return prefix;
}

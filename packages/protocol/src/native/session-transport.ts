// The interface of a connection to a session. Sessions have no socket: the server and the client implement this
// interface with `ws` or anything else that transfers binary messages in order.
import type { ProtocolError } from '../protocol-error.js';

export interface SessionTransport {
  /** Sends one frame as a binary message. The transport may keep the bytes. */
  send(frame: Uint8Array): void;
  /**
   * Runs `flush` soon, never synchronously: by `process.nextTick` to collect what one callback and its promises write, or
   * by `setImmediate` to collect everything of one turn of the event loop.
   */
  schedule(flush: () => void): void;
  /** The peer violated the protocol; the transport closes the connection and then calls the session's `close`. */
  fail(error: ProtocolError): void;
  /** Bytes passed to `send` that are still in this process. If absent, there is no back-pressure. */
  bufferedBytes?(): number;
  /** The longest buffer that the session may keep between two flushes, bytes. Default 64 KiB. */
  keptBytes?(): number;
  /** Stops, and resumes, reading from the connection, because the peer does not read what is sent to it. */
  pauseReading?(): void;
  resumeReading?(): void;
}

/**
 * What an app and its member say to each other beside the calls of the client: one JSON message a line. The two may be of
 * different releases, and 0.2.0 misreads unknown types of messages, so add optional fields instead.
 */
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import type { MemberOptions } from '../contracts/join-options.js';
import type { LogLevel } from '../contracts/logger.js';
import type { ClusterStatus } from '../contracts/status.js';

export type AppMessage =
  /** The first one starts the server. */
  | { readonly type: 'attach'; readonly options: MemberOptions; readonly build: string }
  /** The member revokes the leases that an app has when it dies. */
  | { readonly type: 'lease'; readonly id: string; readonly has: boolean; readonly ttlSeconds: number }
  | { readonly type: 'recover'; readonly isRequested: boolean; readonly mayYield: boolean }
  /** The member closes the connection; for the last app, by ending. */
  | { readonly type: 'leave'; readonly forGood: boolean };

export type MemberMessage =
  /**
   * The first one says that the server has started, and each later one that the process does not hang. An app on 0.2.0
   * sends `recover` only after `canRecover`.
   */
  | { readonly type: 'status'; readonly status: ClusterStatus; readonly restarts?: true; readonly canRecover?: true }
  /** Only for an app whose request lacks `mayYield`. */
  | { readonly type: 'recovery-refused'; readonly text: string }
  | { readonly type: 'failed'; readonly text: string }
  | { readonly type: 'log'; readonly level: LogLevel; readonly fields: object; readonly text: string };

export function send<Message extends AppMessage | MemberMessage>(socket: Socket, message: Message): void {
  if (socket.writable) socket.write(`${JSON.stringify(message, readable)}\n`);
}

function readable(_key: string, value: unknown): unknown {
  return value instanceof Error || typeof value === 'bigint' ? String(value) : value;
}

export function onMessage<Message>(socket: Socket, listener: (message: Message) => void): void {
  const lines = createInterface({ input: socket });
  // An error is followed by 'close' of the socket.
  for (const emitter of [lines, socket]) emitter.on('error', () => undefined);
  lines.on('line', (line) => {
    let message: Message;
    try {
      message = JSON.parse(line) as Message;
    } catch {
      // The other side was killed within a line.
      return;
    }
    listener(message);
  });
}

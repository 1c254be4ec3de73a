/**
 * A machine that loses its power or its network closes no connection, and calls that were forwarded to it would wait
 * for a long time. A change of leader is the sign to look: connections to a member that does not answer are cut.
 */
import { request as requestHttp } from 'node:http';
import { request as requestHttps } from 'node:https';
import type { Dial } from '@understudy/cluster/internal/peers';
import { dialDeadline, type ForwardOptions } from '@understudy/rpc-server';
import { resetConnection } from '@understudy/rpc-server/internal';

/** How long a former leader has to show that it is still there. */
export const LIVENESS_TIMEOUT_MS = 700;

type Connection = Parameters<NonNullable<ForwardOptions['onConnection']>>[1];

export class UnreachableMembers {
  /** The open connections, by the origin of the member. */
  readonly #connections = new Map<string, Set<Connection>>();

  track({ origin }: URL, connection: Connection): void {
    const open = this.#connections.get(origin) ?? new Set();
    this.#connections.set(origin, open.add(connection));
    connection.once('close', () => {
      open.delete(connection);
      if (open.size === 0 && this.#connections.get(origin) === open) this.#connections.delete(origin);
    });
  }

  /** Asks all members with open connections, except at this URL. */
  cutExcept(leaderUrl: string | undefined, dial: Dial, timeoutMs = LIVENESS_TIMEOUT_MS): void {
    for (const [origin, open] of this.#connections) {
      if (leaderUrl !== undefined && origin === new URL(leaderUrl).origin) continue;
      void isUnreachable(origin, dial, timeoutMs).then((unreachable) => {
        if (unreachable) for (const connection of [...open]) resetConnection(connection);
      });
    }
  }
}

/** A refusal is a sign of life: a member that stops takes no connection, and still answers its open calls. */
function isUnreachable(origin: string, { tls, connect, lookup }: Dial, timeoutMs: number): Promise<boolean> {
  return new Promise((resolve) => {
    const end = (unreachable: boolean): void => {
      deadline.cancel();
      resolve(unreachable);
      probe.destroy();
    };
    // If this process was blocked, the answer may have arrived already: the socket is read first.
    const deadline = dialDeadline(timeoutMs, () => setImmediate(end, true), lookup);
    const through = connect === undefined ? { agent: false } : { createConnection: connect };
    const options = { ...tls, ...through, lookup: deadline.lookup };
    const probe = (origin.startsWith('https:') ? requestHttps : requestHttp)(`${origin}/version`, options);
    probe.on('response', () => end(false));
    probe.on('error', ({ code }: NodeJS.ErrnoException) => end(code === 'EHOSTUNREACH' || code === 'ENETUNREACH'));
    probe.end();
  });
}

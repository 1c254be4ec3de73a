/** The connections of a standby to members. The messages to the leader are those of `registration-session.ts`. */

import type { Link, StandbyMachine } from './contracts.js';
import { RegistrationSession } from './registration-session.js';
import type { ReportStream } from './report-exchange.js';

/** One connection, in the host's encoding. */
export interface MemberConnection {
  readonly stream: ReportStream;
  /** False if the connection ended before the member accepted it. */
  readonly opened: Promise<boolean>;
  /** Resolves with the first reason. */
  readonly closed: Promise<string>;
  close(reason: string): void;
}

export type ConnectToMember = (peerUrl: string) => MemberConnection;

export function linkToLeader(machine: StandbyMachine, connect: ConnectToMember): Link {
  return async (cluster, owner, signal) => {
    const leader = cluster.members.find(({ id }) => id === cluster.leaderId);
    let registered = false;
    const reason = await reportTo(leader?.peerUrls ?? [], connect, signal, async (stream, close) => {
      const session = new RegistrationSession(machine, owner, cluster, () => close('the leader does not answer'));
      const end = await session.run(stream);
      registered = session.registered;
      return end;
    });
    return { registered, reason };
  };
}

/**
 * Runs `exchange` on a stream to one member, and resolves with the reason for its end. Its peer URLs may be on
 * different networks, of which this machine reaches only some. Never rejects.
 */
export async function reportTo(
  peerUrls: readonly string[],
  connect: ConnectToMember,
  signal: AbortSignal,
  exchange: (stream: ReportStream, close: (reason: string) => void) => Promise<string>,
): Promise<string> {
  let reason = 'the leader has no peer URL';
  for (const url of peerUrls) {
    if (signal.aborted) break;
    const socket = connect(url);
    const stop = (): void => socket.close('stopped');
    signal.addEventListener('abort', stop, { once: true });
    socket.close(await exchange(socket.stream, (why) => socket.close(why)));
    signal.removeEventListener('abort', stop);
    reason = await socket.closed;
    if (await socket.opened) break;
  }
  return reason;
}

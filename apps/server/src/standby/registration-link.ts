/**
 * The connections of a standby to the peer ports of members. This file opens and closes them; the messages to the leader
 * are those of `registration-session.ts`.
 */
import { StandbyService } from '@understudy/protocol';
import { type Dial, SYSTEM_DIAL } from '../net/dial.js';
import { RpcSocket } from '../net/rpc-socket.js';
import { REGISTER_PATH } from '../peers/peer-routes.js';
import { RegistrationSession } from './registration-session.js';
import type { ReportStream } from './report-exchange.js';
import type { Link, StandbyMachine } from './standby-loop.js';

const MAX_FRAME_BYTES = 4 * 1024 * 1024;

export function linkToLeader(machine: StandbyMachine, dial: Dial = SYSTEM_DIAL): Link {
  return async (cluster, owner, signal) => {
    const leader = cluster.members.find(({ id }) => id === cluster.leaderId);
    let registered = false;
    const reason = await reportTo(leader?.peerUrls ?? [], dial, signal, async (stream, close) => {
      const session = new RegistrationSession(machine, owner, cluster, () => close('the leader does not answer'));
      const end = await session.run(stream);
      registered = session.registered;
      return end;
    });
    return { registered, reason };
  };
}

/**
 * Runs `exchange` on a stream to one member, and resolves with the reason for its end. Its peer URLs may be on different
 * networks, of which this machine reaches only some. Never rejects.
 */
export async function reportTo(
  peerUrls: readonly string[],
  dial: Dial,
  signal: AbortSignal,
  exchange: (stream: ReportStream, close: (reason: string) => void) => Promise<string>,
): Promise<string> {
  let reason = 'the leader has no peer URL';
  for (const url of peerUrls) {
    if (signal.aborted) break;
    const socket = new RpcSocket(`${url}${REGISTER_PATH}`, dial, { maxFrameBytes: MAX_FRAME_BYTES });
    const stop = (): void => socket.close('stopped');
    signal.addEventListener('abort', stop, { once: true });
    socket.close(await exchange(socket.session.stream(StandbyService.methods.register), (why) => socket.close(why)));
    signal.removeEventListener('abort', stop);
    reason = await socket.closed;
    if (await socket.opened) break;
  }
  return reason;
}

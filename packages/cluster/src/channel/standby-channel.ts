/** The stream between a standby and a member, on a channel. */

import { on } from 'node:events';
import { deferred } from '@understudy/waiting';
import type { Dial } from '../net/dial.js';
import type { StandbyInstruction, StandbyReport } from '../records/standby-messages.js';
import type { Registrar } from '../registry/registrar.js';
import type { ConnectToMember } from '../standby/registration-link.js';
import type { ReportStream } from '../standby/report-exchange.js';
import { Channel } from './channel.js';

export const STANDBY_PATH = '/v1/standby';

export function connectAsStandby(secret: Uint8Array, dial: Dial): ConnectToMember {
  return (peerUrl) => {
    const channel = Channel.dial<StandbyReport, StandbyInstruction>(`${peerUrl}${STANDBY_PATH}`, secret, dial);
    const messages = on(channel, 'message', { close: ['close'] });
    const stream: ReportStream = {
      async send(report) {
        if (await channel.opened) channel.send(report);
      },
      async *[Symbol.asyncIterator]() {
        for await (const [instruction] of messages) yield instruction;
      },
    };
    // The leader's last instruction may be read after the connection has closed, and has the better reason.
    const reason = deferred<string>();
    const closed = channel.opened.then((wasOpen) => (wasOpen ? reason.promise : channel.closed));
    const close = (why: string): void => {
      reason.resolve(why);
      channel.close(why);
    };
    return { stream, opened: channel.opened, closed, close };
  };
}

export function serveStandby(channel: Channel<StandbyInstruction, StandbyReport>, registrar: Registrar): void {
  const handler = registrar.open(
    { send: (instruction) => channel.send(instruction), end: () => channel.close('ended') },
    true,
  );
  channel.on('message', (report) => handler.onMessage(report));
  channel.on('close', () => handler.onClose());
}

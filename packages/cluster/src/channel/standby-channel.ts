/** The stream between a standby and a member, on a channel. */

import { on } from 'node:events';
import type { Dial } from '../net/dial.js';
import type { StandbyInstruction, StandbyReport } from '../records/standby-messages.js';
import type { Registrar } from '../registry/registrar.js';
import type { ConnectToMember } from '../standby/registration-link.js';
import type { ReportStream } from '../standby/report-exchange.js';
import type { AppCode } from '../state/older-code.js';
import { Channel } from './channel.js';

export const STANDBY_PATH = '/v1/standby';

/** What a standby reports about its app. */
export interface StandbyCode {
  readonly appVersion?: number | undefined;
  readonly commands?: AppCode['commands'];
}
export type VersionedReport = StandbyReport & StandbyCode;

export function connectAsStandby(
  secrets: readonly Uint8Array[],
  dial: Dial,
  { version, commands }: AppCode,
): ConnectToMember {
  return (peerUrl) => {
    const channel = Channel.dial<VersionedReport, StandbyInstruction>(`${peerUrl}${STANDBY_PATH}`, secrets, dial);
    const messages = on(channel, 'message', { close: ['close'] });
    const stream: ReportStream = {
      async send(report) {
        if (await channel.opened) channel.send({ ...report, appVersion: version, commands });
      },
      async *[Symbol.asyncIterator]() {
        for await (const [instruction] of messages) yield instruction;
      },
    };
    // The leader's last instruction may be read after the connection has closed, and has the better reason.
    const reason = Promise.withResolvers<string>();
    const closed = channel.opened.then((wasOpen) => (wasOpen ? reason.promise : channel.closed));
    const close = (why: string): void => {
      reason.resolve(why);
      channel.close(why);
    };
    return { stream, opened: channel.opened, closed, close };
  };
}

/**
 * A standby that `isOutdated` still forwards calls, but is never activated. Returns a function that applies this rule
 * again.
 */
export function serveStandby(
  channel: Channel<StandbyInstruction, VersionedReport>,
  registrar: Registrar,
  isOutdated: (code: StandbyCode) => boolean,
): () => void {
  let last: VersionedReport | undefined;
  const handler = registrar.open(
    { send: (instruction) => channel.send(instruction), end: () => channel.close('ended') },
    true,
    () => last !== undefined && isOutdated(last),
  );
  const pass = (report: VersionedReport): void => {
    last = { ...report, standbyOnly: report.standbyOnly || isOutdated(report) };
    handler.onMessage(last);
  };
  channel.on('message', pass);
  channel.on('close', () => handler.onClose());
  return () => {
    if (last !== undefined && !last.watch && !last.standbyOnly && isOutdated(last)) pass(last);
  };
}

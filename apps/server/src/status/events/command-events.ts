/**
 * Records who gave a command. The member that got the call does so, since only it knows the caller. A command that was
 * refused, or that changed nothing, leaves no event: programs retry some until they are accepted.
 */

import { IntegrityService, MaintenanceService } from '@understudy/protocol';
import { type ServiceTable, toRpcError } from '@understudy/rpc-server';
import { withTimeout } from '@understudy/waiting';
import type { Member } from '../../member/member.js';
import { type CommandWords, wordsFor } from './command-words.js';
import type { EventRecorder, NewEvent } from './event-recorder.js';

/** How long an answer waits for its event. The command may have cost the quorum. */
const RECORD_WAIT_MS = 500;

/** A copy of the table whose commands are recorded. */
export function withCommandEvents(table: ServiceTable, member: Member, recorder: EventRecorder): ServiceTable {
  const unary = new Map(table.unary);
  for (const [method, handler] of table.unary) {
    const wordsOf = wordsFor(method);
    if (wordsOf === undefined) continue;
    unary.set(method, (request, call) => {
      // Before the command, after which its member may have no name any more.
      const words = wordsOf(request, member);
      if (words === undefined) return handler(request, call);
      const event = { kind: 'command', type: words.type, text: words.text, user: call.identity?.user ?? '' };
      return recorded(recorder, event, words, () => handler(request, call));
    });
  }
  return { unary, checks: table.checks, streams: withSnapshotEvents(table.streams, recorder) };
}

const DOWNLOADS: ReadonlyMap<string, string> = new Map([
  [MaintenanceService.methods.snapshot.path, 'snapshot save'],
  [IntegrityService.methods.rescue.path, 'snapshot save --consistency=s'],
]);

/** A download is recorded with its first piece, since one that breaks off has also revealed data. */
function withSnapshotEvents(streams: ServiceTable['streams'], recorder: EventRecorder): ServiceTable['streams'] {
  const result = new Map(streams);
  for (const [method, open] of streams) {
    const text = DOWNLOADS.get(method.path);
    if (text === undefined) continue;
    result.set(method, (sink, call) => {
      let hasBegun = false;
      const send: typeof sink.send = (message) => {
        if (!hasBegun)
          void recorder.record({ kind: 'command', type: 'snapshot', text, user: call.identity?.user ?? '' });
        hasBegun = true;
        return sink.send(message);
      };
      return open({ send, end: (error) => sink.end(error) }, call);
    });
  }
  return result;
}

async function recorded(
  recorder: EventRecorder,
  event: NewEvent,
  { removesSelf = false }: CommandWords,
  command: () => Promise<{ changed?: boolean }>,
): Promise<object> {
  // A removed member can record nothing.
  if (removesSelf) await withTimeout(recorder.record({ ...event, outcome: 'asked' }), RECORD_WAIT_MS);
  try {
    const answer = await command();
    if (!removesSelf && answer.changed !== false) await withTimeout(recorder.record(event), RECORD_WAIT_MS);
    return answer;
  } catch (error) {
    const { outcome, text: detail } = toRpcError(error);
    if (outcome === 'unknown') void recorder.record({ ...event, outcome: 'failed', detail });
    else if (removesSelf) void recorder.record({ ...event, outcome: 'refused', detail });
    throw error;
  }
}

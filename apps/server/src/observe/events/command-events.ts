/**
 * Records who gave a command. The member that got the call does so, since only it knows the caller. A command that was
 * refused, or that changed nothing, leaves no event: programs repeat some until they are accepted.
 */
import { setTimeout } from 'node:timers/promises';
import { isReadOnlyCall } from '@understudy/protocol';
import { type ServiceTableBuilder, toRpcError, type UnaryHandler } from '@understudy/rpc-server';
import type { Member } from '../../member/member.js';
import { type CommandWords, wordsFor } from './command-words.js';
import type { EventRecorder, NewEvent } from './event-recorder.js';

/** How long an answer waits for its event. The command may have cost the quorum. */
const RECORD_WAIT_MS = 500;
/** The same command again within this time is taken for a repetition. */
const REPETITION_MS = 60_000;

/** Wraps the handlers that the table has by now. */
export function recordCommands(table: ServiceTableBuilder, member: Member, recorder: EventRecorder): void {
  const record = async (event: NewEvent): Promise<void> => {
    const done = new AbortController();
    const waited = setTimeout(RECORD_WAIT_MS, undefined, { signal: done.signal });
    await Promise.race([recorder.record(event), waited]);
    done.abort();
  };
  const recorded =
    (handler: UnaryHandler, words: (request: object) => CommandWords): UnaryHandler =>
    async (request, call) => {
      // Before the command, after which its member may have no name any more.
      const { type, text, removesSelf = false, polled = false } = words(request);
      const event = { kind: 'command', type, text, user: call.identity?.user ?? '' };
      if (polled && isRepeated(member, event)) return handler(request, call);
      // A removed member can record nothing.
      if (removesSelf) await record({ ...event, outcome: 'asked' });
      try {
        const answer: { changed?: boolean } = await handler(request, call);
        if (!removesSelf && answer.changed !== false) await record(event);
        return answer;
      } catch (error) {
        const { outcome, text: detail } = toRpcError(error);
        if (outcome === 'unknown') void recorder.record({ ...event, outcome: 'failed', detail });
        else if (removesSelf) void recorder.record({ ...event, outcome: 'refused', detail });
        throw error;
      }
    };
  for (const [method, handler] of table.unary) {
    const words = wordsFor(method, member);
    if (words === undefined) continue;
    const recording = recorded(handler, words);
    table.unary.set(method, (request, call) => (isReadOnlyCall(method, request) ? handler : recording)(request, call));
  }
}

function isRepeated({ state }: Member, { text, user }: NewEvent): boolean {
  const last = state.ladder.events.after(0).findLast(({ kind }) => kind === 'command');
  if (last === undefined || last.outcome === 'refused') return false;
  return last.text === text && last.user === user && Date.now() - last.timeMs < REPETITION_MS;
}

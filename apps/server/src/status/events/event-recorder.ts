/**
 * Writes this member's events to the replicated ring. Without a leader, or before the cluster has the version for it,
 * the latest ones wait here. Nothing else is ever written, so an idle cluster gets no entry from this.
 */

import { repeat } from '@understudy/cluster/internal/machine';
import { formatId } from '@understudy/cluster/internal/tables';
import { commands, type EventRecord } from '@understudy/state-machine';
import type { Member } from '../../member/member.js';

export type NewEvent = Pick<EventRecord, 'kind' | 'type' | 'text'> &
  Partial<Pick<EventRecord, 'outcome' | 'detail' | 'user' | 'term'>>;

const MAX_WAITING = 50;
const RETRY_MS = 500;
/** The size limits, in bytes. With these, the whole ring fits one message. */
const MAX_TEXT = 600;
const MAX_DETAIL = 300;
export const MAX_NAME = 128;

export class EventRecorder {
  readonly #member: Member;
  #waiting: EventRecord[] = [];
  #writing: Promise<void> | null = null;

  constructor(member: Member) {
    this.#member = member;
    repeat(member, Math.max(RETRY_MS, member.config.heartbeatIntervalMs), () => void this.#flush());
  }

  /** Resolves when the event is in the ring, or the first attempt has failed. Never rejects. */
  record({ kind, type, text, outcome = 'done', detail = '', user = '', term }: NewEvent): Promise<void> {
    const { id, node, config, logger } = this.#member;
    const event: EventRecord = {
      ...{ timeMs: Date.now(), term: term ?? node.term, kind, type, outcome },
      text: cut(text, MAX_TEXT),
      detail: cut(detail, MAX_DETAIL),
      user: cut(user, MAX_NAME),
      member: cut(config.name || formatId(id), MAX_NAME),
    };
    // The ring forgets old events, so an audit needs the log.
    if (kind === 'command')
      logger.info({ code: 'audit', user: event.user, command: event.text, outcome }, 'a command was given');
    this.#waiting = [...this.#waiting, event].slice(-MAX_WAITING);
    return this.#flush();
  }

  #flush(): Promise<void> {
    if (this.#waiting.length === 0) return Promise.resolve();
    this.#writing ??= this.#write().finally(() => {
      this.#writing = null;
    });
    return this.#writing;
  }

  async #write(): Promise<void> {
    const member = this.#member;
    const call = { timeoutMs: 2 * member.config.electionTimeoutMs };
    // After the turn: what a new leader proposes itself comes first.
    await null;
    while (this.#waiting.length > 0 && member.node.leader !== 0 && member.supports(commands.recordEvents)) {
      const events = this.#waiting;
      try {
        await member.propose(commands.recordEvents, { events }, call);
      } catch (error) {
        member.logger.debug({ err: error }, 'could not store events yet');
        return;
      }
      this.#waiting = this.#waiting.filter((event) => !events.includes(event));
    }
  }
}

export function cut(text: string, maxBytes: number): string {
  if (Buffer.byteLength(text) <= maxBytes) return text;
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(maxBytes - Buffer.byteLength('…')));
  return `${text.slice(0, read)}…`;
}

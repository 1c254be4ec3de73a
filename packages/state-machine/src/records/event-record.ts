/** Something that an operator may want to look up later: a decision, an election, an alarm, a command. */
import { versionedCodec } from '@understudy/store/internal';

export const EVENT_VERSION = 1;

/** The fields are those of the message `ClusterEvent`. */
export interface EventRecord {
  /** Milliseconds since 1970, by the clock of the member that recorded it. */
  readonly timeMs: number;
  readonly term: number;
  readonly kind: string;
  readonly type: string;
  readonly text: string;
  readonly outcome: string;
  readonly detail: string;
  readonly user: string;
  /** The name of the member that recorded it. */
  readonly member: string;
}

export interface RecordEvents {
  readonly events: readonly EventRecord[];
}

export const eventsCodec = versionedCodec<RecordEvents>(EVENT_VERSION, 'command with events');

/** The event of a request that has deleted many keys. Since version 6. */
import { versionedCodec } from '@understudy/store/internal';
import { EVENT_VERSION, type EventRecord } from './event-record.js';

/** As in a request, with one latin-1 character for each byte. */
export interface DeletedRange {
  readonly key: string;
  readonly rangeEnd: string;
}

/** What every member learns by applying the request. */
export interface Deletion {
  /** Empty if authentication was disabled. */
  readonly user: string;
  readonly count: number;
  /** The revision that the request made, which identifies it. */
  readonly revision: number;
  /** At least one. */
  readonly ranges: readonly DeletedRange[];
  /** The request's ranges were too many or too long, so one range covers them. */
  readonly isWidened: boolean;
}

export type DeletionRecord = Deletion & Pick<EventRecord, 'timeMs' | 'term' | 'member'>;

export const deletionsCodec = versionedCodec<{ readonly deletions: readonly DeletionRecord[] }>(
  EVENT_VERSION,
  'command with deletions',
);

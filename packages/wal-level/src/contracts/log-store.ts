/**
 * What the log needs of the store that has its records. Every `Store` has it, and `SegmentStore`, which keeps the
 * records in files of the log's own. The log writes one batch at a time, and clears and reads ranges of entries only.
 */
import type { Store } from '@understudy/store';

export type LogStore = Pick<Store, 'getSync' | 'batch' | 'cursor' | 'clear' | 'close'>;

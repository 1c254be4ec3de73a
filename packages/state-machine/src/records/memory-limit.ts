/** The memory that a member has for the state, as it is in the log and in the ladder table. */

import type { Memory } from '@understudy/mvcc';
import { versionedCodec } from '@understudy/store/internal';

const COMMAND_VERSION = 1;

export interface MemoryLimit extends Memory {
  readonly memberId: number;
}

export const memoryLimitCodec = versionedCodec<MemoryLimit>(COMMAND_VERSION, 'limit of memory');

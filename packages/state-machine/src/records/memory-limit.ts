/** The memory that a member has for the state, as it is in the log and in the ladder table. */

import { readVersioned, withVersion } from '@understudy/cluster/internal';
import type { Memory } from '@understudy/mvcc';

const COMMAND_VERSION = 1;

export interface MemoryLimit extends Memory {
  readonly memberId: number;
}

export const memoryLimitCodec = {
  encode: (limit: MemoryLimit): Uint8Array => withVersion(COMMAND_VERSION, limit),
  decode: (bytes: Uint8Array) => readVersioned(bytes, COMMAND_VERSION, 'limit of memory') as MemoryLimit,
};

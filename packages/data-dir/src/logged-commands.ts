import { batchesAfter } from '@understudy/cluster/internal';
import { EntryType } from '@understudy/raft-core';
import { isProposal, proposalView } from '@understudy/raft-node/internal';
import type { WalLevel } from '@understudy/wal-level';

/** The data that the state machine gets from the entries after `index`. */
export async function* commandsAfter(log: WalLevel, index: number): AsyncGenerator<Uint8Array> {
  for await (const entries of batchesAfter(log, index)) {
    for (const { type, data } of entries) if (type === EntryType.Normal && isProposal(data)) yield proposalView(data);
  }
}

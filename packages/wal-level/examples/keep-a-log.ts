import { promisify } from 'node:util';
import { EntryType } from '@understudy/raft-core';
import { WalLevel } from '@understudy/wal-level';

export async function example(directory: string): Promise<string> {
  const identity = { memberId: 0x5eed, clusterId: 0xc0ffee };
  const log = await WalLevel.open({ directory }, { identity });

  const data = new TextEncoder().encode('to be, or not to be');
  const entries = [{ term: 1, index: 1, type: EntryType.Normal, data }];
  const hardState = { term: 1, vote: identity.memberId, commit: 0 };
  await promisify(log.append).call(log, { entries, hardState, snapshot: null, mustSync: true });
  await promisify(log.close).call(log);

  const again = await WalLevel.open({ directory });
  const found = again.entries(again.firstIndex(), again.lastIndex() + 1, 1024 * 1024);
  await promisify(again.close).call(again);
  return typeof found === 'string' ? found : `boot ${again.bootCount}: ${new TextDecoder().decode(found[0]?.data)}`;
}

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { EntryType } from '@understudy/raft-core';
import { WalLevel } from '@understudy/wal-level';

// A new log records which member of which cluster it belongs to.
const directory = await mkdtemp(join(tmpdir(), 'log-'));
const log = await WalLevel.open({ directory }, { identity: { memberId: 1, clusterId: 1 } });

// Append an entry, together with the member's term and vote. The callback runs when they are on disk.
const append = promisify(log.append.bind(log));
await append({
  entries: [{ term: 1, index: 1, type: EntryType.Normal, data: Buffer.from('hello') }],
  hardState: { term: 1, vote: 1, commit: 0 },
  snapshot: null,
  mustSync: true,
});
await promisify(log.close.bind(log))();

// Open the log again, as after a restart. This verifies every record.
const reopened = await WalLevel.open({ directory });
const maxBytes = 1024;
const entries = reopened.entries(reopened.firstIndex(), reopened.lastIndex() + 1, maxBytes);
if (typeof entries === 'string') throw new Error(`the entries are ${entries}`);
for (const { index, term, data } of entries) console.log(`entry ${index} of term ${term}: ${Buffer.from(data)}`);

await promisify(reopened.close.bind(reopened))();
await rm(directory, { recursive: true });

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { EntryType } from '@understudy/raft-core';
import { WalLevel } from '@understudy/wal-level';

const directory = await mkdtemp(join(tmpdir(), 'log-'));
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
if (typeof found === 'string') throw new Error(found);
console.log(`boot ${again.bootCount}: ${new TextDecoder().decode(found[0]?.data)}`); // boot 2: to be, or not to be
await rm(directory, { recursive: true });

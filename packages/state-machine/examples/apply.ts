import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PutRequest, RangeRequest } from '@understudy/protocol';
import { commands, encodeEntry, ReplicatedState, StateDirectory } from '@understudy/state-machine';

// Applies one entry of the log, as raft-node does, and reads the value that it wrote.
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const directory = await mkdtemp(join(tmpdir(), 'state-'));
const state = await ReplicatedState.open({ directory: await StateDirectory.open(directory), mvccOptions: {} });

const put = PutRequest.encode(PutRequest.create({ key: bytes('role'), value: bytes('warden') }));
state.apply({ index: 1, term: 1, data: encodeEntry(commands.put, put), local: undefined });
state.appliedTo(1, 1);

const found = state.mvcc.range(RangeRequest.create({ key: bytes('role') }));
await state.close();
console.log(found.ok ? new TextDecoder().decode(found.kvs[0]?.value) : found.reason); // warden

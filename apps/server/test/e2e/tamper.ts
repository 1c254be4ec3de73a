/** Changes the state of a stopped member in a way that no checksum detects. */
import { dataDirectoryOf } from '@understudy/cluster/internal/directory';
import { PutRequest } from '@understudy/protocol';
import { ReplicatedState, StateDirectory } from '@understudy/state-machine';
import type { TestMember } from '@understudy/testbed';

/** One key more, at a revision that the others give to another key. */
export async function tamper({ dataDir }: TestMember): Promise<void> {
  const directory = await StateDirectory.open(dataDirectoryOf(dataDir).state);
  const state = await ReplicatedState.open({ directory, mvccOptions: {} });
  const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
  state.mvcc.put(PutRequest.create({ key: bytes('tampered'), value: bytes('yes') }));
  await new Promise<void>((resolve, reject) => state.flush((error) => (error === null ? resolve() : reject(error))));
  await state.close();
}

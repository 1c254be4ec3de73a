/** Makes a snapshot file without a server. */
import { Mvcc, writeSnapshot } from '@understudy/mvcc';
import { MemoryStore, readRange, writeBatch } from '@understudy/store/testing';

/** The file contains one key, at revision 2. */
export async function* smallSnapshot(text = 'v'): AsyncGenerator<Uint8Array> {
  const store = new MemoryStore();
  const mvcc = await new Promise<Mvcc>((resolve, reject) => {
    Mvcc.open({ store, prefix: 1, expectedSum: null }, {}, (error, outcome) =>
      outcome?.ok ? resolve(outcome.mvcc) : reject(error),
    );
  });
  const [key, value] = [Buffer.from('k'), Buffer.from(text)];
  mvcc.put({ key, value, lease: 0n, prevKv: false, ignoreValue: false, ignoreLease: false });
  const { writes, sum, revision } = mvcc.collectFlush();
  await writeBatch(store, writes);
  const records = await readRange(store);
  const header = { clusterId: 'c', memberId: 'm', index: 5, term: 2, revision, sum };
  yield* writeSnapshot(
    header,
    (async function* () {
      yield records;
    })(),
  );
}

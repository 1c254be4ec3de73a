import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Mvcc } from '@understudy/mvcc';
import { openLevelStore } from '@understudy/store';

const bytes = (text: string) => new TextEncoder().encode(text);
const store = await openLevelStore(await mkdtemp(join(tmpdir(), 'mvcc-')));
const mvcc = await new Promise<Mvcc>((resolve, reject) => {
  Mvcc.open({ store, prefix: 1, expectedSum: null }, {}, (error, outcome) => {
    if (outcome?.ok) resolve(outcome.mvcc);
    else reject(error ?? new Error(outcome?.damage.message));
  });
});

const job = { key: bytes('job/1'), rangeEnd: bytes(''), prevKv: false };
mvcc.watch(
  { ...job, startRevision: 0, noPut: false, noDelete: false },
  {
    events({ events }) {
      for (const { kv } of events) console.log(`revision ${kv.modRevision}, version ${kv.version}`);
      return true;
    },
    compacted() {},
  },
);

mvcc.put({ ...job, value: bytes('open'), lease: 0n, ignoreValue: false, ignoreLease: false });
mvcc.deleteRange(job);
mvcc.endApply(); // revision 2, version 1; revision 3, version 0

await new Promise<void>((resolve, reject) => {
  store.batch(mvcc.collectFlush().writes, { sync: true }, (error) => (error ? reject(error) : resolve()));
});
mvcc.flushed();
await new Promise((resolve) => store.close(resolve));

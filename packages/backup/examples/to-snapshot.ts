// Writes the state of one revision to a file that `ctl snapshot restore` and `ctl snapshot export` take.
import { createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { openRestore, openStore } from '@understudy/backup';

const [url, revision, path] = process.argv.slice(2);
if (!url || !revision || !path) throw new Error('usage: to-snapshot BACKUP_URL REVISION FILE');

const store = openStore(url);
const restore = await openRestore({ store }, { revision: Number(revision) }).finally(() => store.close());
try {
  await pipeline(restore.snapshot(), createWriteStream(path, { mode: 0o600 }));
  // 2 keys of revision 3, now at 1579367812450
  console.log(`${restore.keys} keys of revision ${restore.revision}, now at ${restore.raisedRevision}`);
} finally {
  await restore.close();
}

import { createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { openRestore, openStore } from '@understudy/backup';

/** Writes the state of one revision to a file that `ctl snapshot restore` and `ctl snapshot export` take. */
export async function example(url: string, revision: number, path: string): Promise<string> {
  const store = openStore(url);
  const restore = await openRestore({ store }, { revision }).finally(() => store.close());
  try {
    await pipeline(restore.snapshot(), createWriteStream(path, { mode: 0o600 }));
    return `${restore.keys} keys of revision ${restore.revision}, now at ${restore.raisedRevision}`;
  } finally {
    await restore.close();
  }
}

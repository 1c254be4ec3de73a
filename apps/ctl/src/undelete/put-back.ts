// Writes the restorable keys, in transactions that succeed only if all their keys are absent.
//
// No comparison can see that a key was created and deleted again. So each transaction is sent as soon as the watch has
// shown all puts up to the one before it, and the watch shows afterwards whether a client did both in between. A
// transaction with an unknown outcome is never retried: a client may have consumed its keys since.
import { type Client, ClientError, compare, op } from '@understudy/client';
import { etcdErrorName } from '@understudy/protocol';
import type { KeyTable, OldKey, Outcome } from './key-table.js';
import type { PutWatch } from './put-watch.js';

/** Within the default limits of a server. If it refuses a transaction for its size, the next has half as many keys. */
const BATCH_KEYS = 128;
const BATCH_BYTES = 512 * 1024;

interface PutBackDeps {
  readonly client: Client;
  readonly table: KeyTable;
  /** It passes its puts to `table`. */
  readonly watch: PutWatch;
  readonly onWritten: (key: Uint8Array, outcome: Outcome) => void;
}

export async function putBack({ client, table, watch, onWritten }: PutBackDeps): Promise<void> {
  let maxKeys = BATCH_KEYS;
  let from: Uint8Array = Uint8Array.of(0);
  await watch.catchUp();
  for (;;) {
    const batch = firstKeys(table.restorable(from), maxKeys);
    const last = batch.at(-1);
    if (last === undefined) return;
    const result = await createAll(client, batch);
    if (result === 'too-large') {
      if (batch.length === 1) table.noteTooLarge(last.key);
      else maxKeys = Math.ceil(batch.length / 2);
      await watch.catchUp();
      continue;
    }
    const { revision } = result.header;
    // If the transaction failed, this also removes the keys that exist from the next one.
    await watch.reach(revision);
    if (!result.succeeded) continue;
    for (const { key } of batch) onWritten(key, table.noteRestored(key, revision));
    from = last.key;
  }
}

function firstKeys(keys: Iterable<OldKey>, maxKeys: number): OldKey[] {
  const batch: OldKey[] = [];
  let bytes = 0;
  for (const each of keys) {
    bytes += 2 * each.key.length + each.value.length;
    if (batch.length > 0 && bytes > BATCH_BYTES) break;
    if (batch.push(each) === maxKeys) break;
  }
  return batch;
}

async function createAll(client: Client, batch: readonly OldKey[]) {
  try {
    return await client.txn({
      compare: batch.map(({ key }) => compare.createRevision(key, '=', 0)),
      success: batch.map(({ key, value }) => op.put(key, value)),
    });
  } catch (error) {
    const name = error instanceof ClientError ? etcdErrorName(error.message) : undefined;
    if (name === 'tooManyOps' || name === 'requestTooLarge') return 'too-large';
    throw error;
  }
}

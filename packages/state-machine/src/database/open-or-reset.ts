/** Opens the state at a start. A damaged state is reported first and set aside only then. */
import type { MvccOptions } from '@understudy/mvcc';
import { closeStore } from '../store/store-calls.js';
import { IndexFolder } from './index-folder.js';
import type { ReceivedSnapshot } from './received-snapshot.js';
import { openStateDatabase, StateDamageError, type StateDatabase, type StateEvents } from './state-database.js';
import type { StateDirectory } from './state-directory.js';

interface StatePlace {
  readonly directory: StateDirectory;
  readonly mvccOptions: MvccOptions;
  readonly onDamage?: (damage: string) => void;
  readonly indexedRecords?: number;
}

export async function openOrReset(place: StatePlace, events: StateEvents): Promise<StateDatabase> {
  const { directory, mvccOptions, onDamage, indexedRecords } = place;
  try {
    if (directory.damage !== null) throw new StateDamageError(directory.damage);
    const { current, disk } = directory;
    const savedIndex = indexedRecords === undefined ? undefined : new IndexFolder(disk, current);
    return await openStateDatabase(current, mvccOptions, events, disk, savedIndex);
  } catch (error) {
    if (!(error instanceof StateDamageError) || onDamage === undefined) throw error;
    onDamage(error.message);
  }
  await directory.startOver();
  return openStateDatabase(directory.current, mvccOptions, events, directory.disk);
}

/**
 * Opens and checks a snapshot that was staged before the restart and is not installed yet. A damaged one is deleted:
 * log and state do not depend on it.
 */
export async function openStaged(
  { directory, mvccOptions }: StatePlace,
  events: StateEvents,
): Promise<ReceivedSnapshot | null> {
  const { staged } = directory;
  if (staged === null) return null;
  try {
    const database = await openStateDatabase(directory.directoryOf(staged), mvccOptions, events, directory.disk);
    if (database.durable.index === staged.meta.index) return { hash: staged.hash, database };
    await closeStore(database.store);
  } catch (error) {
    if (!(error instanceof StateDamageError)) throw error;
  }
  await directory.forgetStaged();
  return null;
}

/**
 * Decides whether `--statefulset-auto-compaction-retention` and `--statefulset-quota-backend-bytes` apply. They do for a
 * store that began with them, and never for older data, whose history they would delete and whose size may exceed them.
 * The cluster record has the answer for new pods, and each volume has a copy for a start without the API.
 */
import { join } from 'node:path';
import { dataDirectoryOf, ownerOfArchive } from '@understudy/cluster/internal/directory';
import type { Disk } from '@understudy/store';
import { readText, writeDurably } from '@understudy/store/internal';
import type { Config } from '../config/config.js';
import { parseBoolean } from '../config/flags/flag.js';
import { sharedStorageValues } from '../config/shared-flags.js';
import type { Logger } from '../telemetry/logger.js';
import type { RecordReading, RecordStore } from './cluster-record.js';

const FILE = 'storage-defaults';
/** Release 0.1.0 writes this file in a member's folder only while it compacts automatically. */
const COMPACTION_FILE = 'revision-timeline';

interface StorageDefaultsDeps {
  readonly disk: Disk;
  readonly logger: Logger;
  readonly record: RecordStore;
}

export class StorageDefaults {
  readonly #deps: StorageDefaultsDeps;
  #areInUse: boolean | undefined;

  constructor(deps: StorageDefaultsDeps) {
    this.#deps = deps;
  }

  /** Undefined without those flags, and if the last `applyTo` could not tell. */
  get areInUse(): boolean | undefined {
    return this.#areInUse;
  }

  /** The configuration with which to open the member. Rejects if the volume cannot be read. */
  async applyTo(config: Config, { isBootstrap }: { readonly isBootstrap: boolean }): Promise<Config> {
    const defaults = config.statefulSet?.storageDefaults;
    if (defaults === undefined) return config;
    const { disk, logger } = this.#deps;
    const before = this.#areInUse;
    const saved = parseBoolean((await readText(join(config.dataDir, FILE), disk)) ?? '');
    this.#areInUse = saved ?? (await this.#decide(config, isBootstrap));
    if (!this.#areInUse) return config;
    if (!before) logger.info(defaults, 'this cluster uses the storage defaults of its StatefulSet');
    return { ...config, ...defaults, sharedValues: { ...config.sharedValues, ...sharedStorageValues(defaults) } };
  }

  async #decide(config: Config, isBootstrap: boolean): Promise<boolean | undefined> {
    const { record, logger } = this.#deps;
    const reading = await record.read();
    const recorded = reading.kind === 'found' || reading.kind === 'absent' ? reading.storageDefaults : undefined;
    const areInUse = recorded ?? (await this.#decideUnrecorded(config, reading, isBootstrap));
    // An empty pod may yet bootstrap or join a new store, so its "no" is not final.
    if (areInUse || recorded === false) await this.#save(config.dataDir, areInUse === true);
    if (areInUse && recorded === undefined && reading.kind !== 'forbidden') {
      // Other pods may join before a leader has written the record.
      await record.markStorageDefaults().catch((err) => logger.warn({ err }, 'could not record the storage defaults'));
    }
    return areInUse;
  }

  async #decideUnrecorded(config: Config, { kind }: RecordReading, isBootstrap: boolean): Promise<boolean | undefined> {
    if (kind !== 'found') return isBootstrap || (kind === 'absent' ? false : undefined);
    // The record is of release 0.1.0, whose chart passed the defaults as ordinary flags.
    if (config.statefulSet?.storageDefaults?.autoCompaction === undefined) return false;
    return (await hasCompacted(config.dataDir, this.#deps.disk)) || undefined;
  }

  /** Never rejects, since a member must be able to start on a full disk. */
  async #save(dataDir: string, areInUse: boolean): Promise<void> {
    const { disk, logger } = this.#deps;
    await writeDurably(dataDir, FILE, String(areInUse), disk).catch((err) =>
      logger.warn({ err }, 'could not save whether the storage defaults apply'),
    );
  }
}

/** A pod that has handed its vote over before a restart has set its member's folder aside. */
async function hasCompacted(dataDir: string, disk: Disk): Promise<boolean> {
  const archives = (await disk.list(dataDir)).filter((name) => ownerOfArchive(name) !== null).sort();
  const folders = [dataDirectoryOf(dataDir).member, ...archives.slice(-1).map((name) => join(dataDir, name))];
  const files = await Promise.all(folders.map((folder) => disk.read(join(folder, COMPACTION_FILE))));
  return files.some((file) => file !== null);
}

export { borrowLevel, type LevelDatabase } from './borrowed-level.js';
export { compareBytes } from './compare-bytes.js';
export { crc32c } from './crc32c.js';
export type { DamagedStore, SalvagedKey } from './damaged-store.js';
export type { Disk, LogFile, OpenFile } from './disk.js';
export { findLogFault } from './level-files/verify.js';
export { lockLevel } from './level-lock.js';
export type { LevelStoreOptions } from './level-options.js';
export { type LevelStore, openLevelStore } from './level-store.js';
export { makeScratchDirectory, type ScratchDirectory } from './scratch-directory.js';
export type {
  Done,
  Store,
  StoreBatch,
  StoreCursor,
  StoreRange,
  StoreRecord,
  StoreSnapshot,
  StoreWrite,
} from './store.js';
export { StoreError, type StoreErrorCode } from './store-error.js';
export { syncFile, syncFolder } from './sync.js';
export { systemDisk } from './system-disk.js';
export { type WriteFileAtomicOptions, writeFileAtomic } from './write-file-atomic.js';

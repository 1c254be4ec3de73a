/** The names of the files in a log's directory. */

/** The records of the log. */
export const SEGMENTS_DIRECTORY = 'segments';
/** A LevelDB: the lock of the directory, and the log of format 1. */
export const STORE_DIRECTORY = 'log';
/** The common part of the two names; each adds its slot. */
export const HIGH_WATER_FILES = 'high-water';
export const IDENTITY_FILE = 'identity';
export const OPENED_BY_NOTE = 'opened-by';

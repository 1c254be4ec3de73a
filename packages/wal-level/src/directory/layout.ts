/** The names of the files in a log's directory. */

/** The records, with the engine `segments`. */
export const SEGMENTS_DIRECTORY = 'segments';
/** Segments that a conversion is writing or deleting; never the log. */
export const UNUSED_SEGMENTS_DIRECTORY = 'segments.new';
/** A LevelDB: the lock of the directory, and the records with the engine `level`. */
export const STORE_DIRECTORY = 'log';
/** The file name prefix of the two high-water slots. */
export const HIGH_WATER_FILES = 'high-water';
export const IDENTITY_FILE = 'identity';
export const OPENED_BY_NOTE = 'opened-by';
/** A copy of the intact records of a damaged LevelDB, until it takes its place. */
export const REBUILT_STORE_DIRECTORY = 'log.new';

/** Turns the errors of `level` into StoreErrors. */
import { StoreError, type StoreErrorCode } from './store-error.js';

/** @param doing the operation and its store, such as `batch of 3 writes to /data/log` */
export function toStoreError(error: unknown, doing: string): StoreError {
  if (error instanceof StoreError) return error;
  // If opening fails, the error only says that the database is not open; its cause has the reason.
  const inner = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  const text = inner instanceof Error ? inner.message : String(inner);
  return new StoreError(codeOf(inner, text), `${doing}: ${text}`, { cause: error });
}

function codeOf(error: unknown, text: string): StoreErrorCode {
  // The binding passes on the operating system's text, not its error number.
  if (/no space left|disk quota exceeded|ENOSPC|EDQUOT/i.test(text)) return 'full';
  const { code } = Object(error) as { code?: unknown };
  if (code === 'LEVEL_IO_ERROR' && isLostFile(text)) return 'corrupted';
  switch (code) {
    case 'LEVEL_LOCKED':
      return 'locked';
    case 'LEVEL_CORRUPTION':
      return 'corrupted';
    case 'LEVEL_DATABASE_NOT_OPEN':
    case 'LEVEL_ITERATOR_NOT_OPEN':
    case 'LEVEL_SNAPSHOT_NOT_OPEN':
      return 'closed';
    default:
      return 'io';
  }
}

/** A file that LevelDB's own records refer to is missing. Its lock file is missing only if there is no store at all. */
function isLostFile(text: string): boolean {
  return /no such file or directory/i.test(text) && !/[\\/]LOCK: /.test(text);
}

/** Limits the memory for answers that the client of a connection does not read. */
import { RpcError, StatusCode } from '@understudy/protocol';

/** Above this, new calls are refused. */
export const MAX_UNREAD_BYTES = 64 * 1024 * 1024;
/** Calls that were taken before that much waited are answered, but not for ever: a turn may bring thousands. */
const MAX_KEPT_BYTES = 2 * MAX_UNREAD_BYTES;

/** The reason why another answer may not be queued; null if it may. */
export function refusalToKeep(unreadBytes: number): RpcError | null {
  if (unreadBytes <= MAX_KEPT_BYTES) return null;
  const text = `the answers that this connection does not read hold ${MAX_KEPT_BYTES} bytes; this one is dropped`;
  return new RpcError(StatusCode.RESOURCE_EXHAUSTED, text);
}

/**
 * The headers of a request, as RFC 9113, section 8.3.1, requires them. The authority may have any value: etcd
 * clients send URLs and lists in it, which stricter servers refuse.
 */
import type { HeaderList } from './header-list.js';

export type HeaderMap = Readonly<Record<string, string | undefined>>;

export const REQUEST_PSEUDO_NAMES: ReadonlySet<string> = new Set([':method', ':scheme', ':path', ':authority']);

/** A list that is too large is incomplete, so no field counts as missing from it. */
export function isMalformedRequest({ map, malformed, tooLarge }: HeaderList): boolean {
  if (malformed !== null) return true;
  if (tooLarge) return false;
  const { ':method': method, ':scheme': scheme, ':path': path, 'content-length': length } = map;
  if (method === undefined || scheme === undefined) return true;
  if (length !== undefined && !/^\d{1,15}$/.test(length)) return true;
  return !path?.startsWith('/') && path !== '*';
}

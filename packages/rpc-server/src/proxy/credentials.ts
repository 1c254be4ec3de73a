/** Tells which HTTP requests a redirect would break. */
import { AuthService, findMethodByHttpPath } from '@understudy/protocol';
import { pathOf } from '../http/http-request.js';

/**
 * Whether the request has a token, or asks for one. HTTP libraries drop a token when they follow a redirect to another
 * host. A client's certificate does not count, since only a redirect preserves it.
 */
export function carriesCredentials(url: string | undefined, headers: Readonly<Record<string, unknown>>): boolean {
  if (headers['authorization'] !== undefined || headers['grpc-metadata-token'] !== undefined) return true;
  return findMethodByHttpPath(pathOf({ url })) === AuthService.methods.authenticate;
}

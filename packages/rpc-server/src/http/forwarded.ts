/**
 * The header of a request that a standby has forwarded. Such a request is not forwarded again.
 *
 * It arrives with the certificate of the standby, which is never taken for the user's. A client that sets the header
 * itself only loses the common name of its own certificate.
 */
export const FORWARDED_HEADER = 'understudy-forwarded';

export function wasForwarded(headers: Readonly<Record<string, unknown>>): boolean {
  return headers[FORWARDED_HEADER] !== undefined;
}

/** See `Call.forwardedBy`. */
export function forwardedBy(headers: Readonly<Record<string, unknown>>): string | undefined {
  return wasForwarded(headers) ? String(headers[FORWARDED_HEADER]) : undefined;
}

/** A forwarded request for this path is answered with `IDENTITY_HEADER`. Every release serves the path without a user. */
export const IDENTITY_PATH = '/version';
export const IDENTITY_HEADER = 'understudy-identity';

/**
 * The header of a request that a standby has forwarded. Such a request is not forwarded again.
 *
 * It arrives with the certificate of the standby, not of the user. So a user who is known only by the common name of a
 * certificate is not authenticated through a standby; tokens are forwarded. A client that sets the header itself only
 * loses the common name of its own certificate.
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

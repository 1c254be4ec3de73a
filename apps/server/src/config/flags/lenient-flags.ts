/**
 * Flags for which etcd starts with any number, while this server has a range. A command line that was written for etcd
 * must start here too, so a number outside the range is replaced by the nearest one, with a warning.
 */

export interface LenientFlag {
  /** What 0 means in etcd; no warning is needed for it. */
  readonly zero?: 'default' | 'most';
  /** The default is used instead of the nearest number. */
  readonly beyond?: 'default';
}

export const LENIENT_FLAGS: Readonly<Record<string, LenientFlag>> = {
  'snapshot-count': { zero: 'default' },
  'snapshot-catchup-entries': { zero: 'default' },
  'election-timeout': {},
  'max-request-bytes': {},
  'max-concurrent-streams': { zero: 'most' },
  'max-learners': {},
  'grpc-keepalive-min-time': {},
  'grpc-keepalive-interval': {},
  'grpc-keepalive-timeout': {},
  'watch-progress-notify-interval': { zero: 'default' },
  'corrupt-check-time': {},
  'compact-hash-check-time': {},
  'discovery-request-timeout': {},
  'self-signed-cert-validity': {},
  'auth-token-ttl': { zero: 'default' },
  // The nearest cost would make passwords easy to guess, or let one login take a minute.
  'bcrypt-cost': { beyond: 'default' },
};

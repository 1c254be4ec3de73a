/** Which keys the page can read and write now. Without a quorum it reads one member's copy, and writes nothing. */
import { computed } from '@preact/signals';
import { authRevision, hasQuorum, isLive, permissions } from '../session/session.js';
import { accessOf, covers, type KeyPermissions, type Span, spanOfPrefix } from './spans.js';

const ALL_KEYS = [spanOfPrefix(new Uint8Array(0))];
const UNRESTRICTED: KeyPermissions = { read: ALL_KEYS, write: ALL_KEYS };

/** Undefined while the permissions are loading. If no quorum can confirm them, the page tries, and the member decides. */
export const keyAccess = computed(() => {
  if (authRevision.value === 0) return UNRESTRICTED;
  if (permissions.value !== undefined) return accessOf(permissions.value);
  return hasQuorum.value ? undefined : UNRESTRICTED;
});

export const consistency = computed(() => (hasQuorum.value ? 'linearizable' : 'serializable'));

export const NEEDS_READ =
  'The page checks each write for conflicts, so it needs the permission to read too. "ctl put" does not.';

/** Why the user's roles do not let the page change this key; undefined if they do. */
export function whyNotPermitted({ read, write }: KeyPermissions, key: Span): string | undefined {
  if (!covers(write, key)) return 'None of your roles may write this key.';
  return covers(read, key) ? undefined : NEEDS_READ;
}

/** Why no key can be written; undefined if the cluster accepts writes. */
export const needsQuorum = computed(() => (isLive.value ? undefined : 'This needs a cluster with a leader.'));

/** Commands that change users, roles and permissions, and that grant tokens. */
import type { AuthOutcome, AuthReason } from '@understudy/mvcc';
import { versionedCodec } from '@understudy/store/internal';
import { decodeTokenGrant, encodeTokenGrant } from '../records/token-grant.js';
import { decodeAuthChange, encodeAuthChange } from './auth-change.js';
import { command } from './command.js';

const COMMAND_VERSION = 1;

export const changeAuth = command({
  kind: 41,
  since: 1,
  codec: { encode: encodeAuthChange, decode: decodeAuthChange },
  permission: ({ method }) => method.permission,
  needsSpace: 'exempt',
  apply: ({ apply }, { mvcc }) => {
    // Backups follow the keys by a watch, and must see earlier writes before this change.
    mvcc.endApply();
    return apply(mvcc.auth);
  },
});

/** For the reset of root's password. `changeAuth` never gives a password to a user that was created without one. */
export const givePassword = command<{ readonly user: string; readonly passwordHash: string }, AuthOutcome>({
  kind: 46,
  since: 6,
  codec: versionedCodec(COMMAND_VERSION, 'first password'),
  permission: null,
  needsSpace: 'exempt',
  apply: ({ user, passwordHash }, { mvcc }) => {
    mvcc.endApply();
    return mvcc.auth.givePassword(user, passwordHash);
  },
});

/** The entry's index is part of the token, so that a member that is behind can wait until it has applied the grant. */
export type GrantOutcome =
  { readonly ok: true; readonly index: number } | { readonly ok: false; readonly reason: AuthReason };

export const grantToken = command({
  kind: 42,
  since: 1,
  codec: { encode: encodeTokenGrant, decode: decodeTokenGrant },
  permission: null,
  needsSpace: 'exempt',
  apply: ({ user, revision }, { mvcc: { auth } }, { index }): GrantOutcome => {
    if (!auth.enabled) return { ok: false, reason: 'auth-not-enabled' };
    // The password may have changed since it was checked.
    return auth.stillProven(user, revision) ? { ok: true, index } : { ok: false, reason: 'auth-old-revision' };
  },
  observe: (result, { listener }, grant) => {
    if (result.ok) listener.granted(grant);
  },
});

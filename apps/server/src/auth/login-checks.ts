/**
 * Refuses changes after which a user could not log in as the caller expects. They are checked outside the log, since its
 * entries must keep their results on members of every release.
 */
import { RpcError, StatusCode } from '@understudy/protocol';
import type { Call } from '@understudy/rpc-server';
import type { Config } from '../config/config.js';
import { ROOT } from '../member/health/detectors.js';
import type { Member } from '../member/member.js';
import { usesTls } from '../net/address-kinds.js';
import type { Jwt } from './jwt.js';
import { isUsableHash } from './password-hash.js';

/** Throws an RpcError if a new password of this user has no effect, by the users that this member knows now. */
export function checkTakesPassword({ state }: Member, name: string): void {
  const { auth } = state.mvcc;
  if (auth.user(name)?.noPassword !== true) return;
  const remedy =
    name === ROOT && auth.enabled
      ? 'restart one voter with --initial-root-password-file and --reset-root-password'
      : 'delete the user, add it with a password, and grant its roles again';
  throw refusal(`the user was created without a password, so none can be set; ${remedy}`);
}

/** Throws an RpcError if enabling authentication would lock root out. */
export async function checkRootCanLogIn(member: Member, jwt: Jwt | null, call: Call): Promise<void> {
  // With a key that only verifies, another service issues the tokens.
  if (call.commonName === ROOT || acceptsRootCertificate(member.config) || jwt?.canSign === false) return;
  await member.readBarrier(call);
  const { auth } = member.state.mvcc;
  const root = auth.user(ROOT);
  if (auth.enabled || root === undefined || (!root.noPassword && isUsableHash(root.passwordHash))) return;
  throw refusal(
    'root could not log in: it has no password, and this member accepts no client certificate for it; delete root and add it with a password, or start the members with --client-cert-auth',
  );
}

function acceptsRootCertificate({ clientTls, listenClientUrls, listenClientHttpUrls }: Config): boolean {
  if (clientTls?.clientCertAuth !== true || ![...listenClientUrls, ...listenClientHttpUrls].some(usesTls)) return false;
  const { allowedCommonNames = [] } = clientTls;
  return allowedCommonNames.length === 0 || allowedCommonNames.includes(ROOT);
}

function refusal(text: string): RpcError {
  return new RpcError(StatusCode.FAILED_PRECONDITION, `understudy: ${text}`, { outcome: 'not-applied' });
}

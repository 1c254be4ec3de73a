/** Authentication: the credentials that every call is checked against, and the service that manages them. */

import type { Tasks } from '@understudy/cluster/internal/machine';
import { ConfigError } from '@understudy/data-dir';
import type { ServiceTableBuilder } from '@understudy/rpc-server';
import type { Config } from '../config/config.js';
import type { Member } from '../member/member.js';
import { Access } from './access.js';
import { type AuthDeps, addAuthService } from './auth-service.js';
import { DenialLog } from './denial-log.js';
import { InitialRoot } from './initial-root.js';
import { Jwt } from './jwt.js';
import { hashCost, PasswordHash } from './password-hash.js';

/** Throws ConfigError if the keys of `--auth-token` are invalid. */
export function openAuth(member: Member): AuthDeps {
  const { config } = member;
  return {
    member,
    access: new Access(member, openJwt(config), config.authTokenTtlMs),
    passwords: new PasswordHash(hashCost(config.bcryptCost)),
    failedLogins: new DenialLog(member.logger, 'a login failed'),
  };
}

export function installAuth(context: AuthDeps & { readonly table: ServiceTableBuilder; readonly tasks: Tasks }): void {
  addAuthService(context.table, context);
  const { initialRootPassword } = context.member.config;
  if (initialRootPassword !== null) context.tasks.add(new InitialRoot(context, initialRootPassword));
}

/** Throws ConfigError. */
export function openJwt({ jwt }: Config): Jwt | null {
  if (jwt === null) return null;
  try {
    return new Jwt(jwt, jwt.ttlMs);
  } catch (error) {
    throw ConfigError.forFlag('auth-token', (error as Error).message);
  }
}

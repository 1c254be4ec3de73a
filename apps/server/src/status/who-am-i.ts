/** The user of a call, its roles, and the keys that these are granted. */
import { ObserverService, type PermissionType, WhoAmIResponse } from '@understudy/protocol';
import type { Call } from '@understudy/rpc-server';
import { type AuthDeps, EVERYTHING } from '../auth/auth-service.js';

export async function whoAmI({ member, access }: AuthDeps, call: Call): Promise<WhoAmIResponse> {
  await member.readBarrier(call);
  // Authentication may have been turned on while it waited.
  access.check(ObserverService.methods.whoAmI, {}, call);
  const { auth } = member.state.mvcc;
  const user = auth.enabled ? (call.identity?.user ?? '') : '';
  const roles = [...(auth.user(user)?.roles ?? [])];
  const admin = !auth.enabled || auth.isRoot(user);
  const granted = roles
    .flatMap((role) => auth.permissions(role) ?? [])
    .map(({ permType, key, rangeEnd }) => ({ permType: permType as PermissionType, key, rangeEnd }));
  const permissions = admin ? [EVERYTHING] : granted;
  return WhoAmIResponse.create({ header: member.header(), authEnabled: auth.enabled, user, roles, admin, permissions });
}

// Exchanges a user name and password for an authentication token.
import { etcdErrorName } from '../errors/etcd-errors.js';
import { RpcError } from '../errors/rpc-error.js';
import { type AuthenticateRequest, AuthService } from '../gen/index.js';

/** Resolves with undefined if authentication is disabled. `call` makes a unary call without a token. */
export async function logIn(
  user: AuthenticateRequest,
  call: (path: string, request: Uint8Array) => Promise<Uint8Array>,
): Promise<string | undefined> {
  const { path, input, output } = AuthService.methods.authenticate;
  try {
    return output.decode(await call(path, input.encode(user))).token;
  } catch (error) {
    if (error instanceof RpcError && etcdErrorName(error.text) === 'authNotEnabled') return undefined;
    throw error;
  }
}

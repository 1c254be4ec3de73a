/**
 * A member of release 0.2.0 ignores a forwarded certificate. With authentication enabled, it would tell the caller that it has
 * no user, and no client tries another endpoint after that. So a call without a token is not forwarded to it. The exception is
 * a standby's WebSocket, whose calls are not read.
 */
import { type Dial, fetchAnswer } from '@understudy/cluster/internal/peers';
import { FORWARDED_HEADER } from '@understudy/rpc-server';
import { acceptsChains } from './member-identity.js';

const ASK_TIMEOUT_MS = 1000;

export class OlderMembers {
  /** The origins of those that require a login. */
  readonly #needLogin = new Set<string>();

  /** Takes what a verified member has shown on a new connection. Never rejects. */
  async note({ origin }: URL, identity: string | undefined, dial: Dial): Promise<void> {
    if (identity === undefined || acceptsChains(identity)) {
      this.#needLogin.delete(origin);
      return;
    }
    const options = { dial, timeoutMs: ASK_TIMEOUT_MS, body: '{}', headers: { [FORWARDED_HEADER]: '1' } };
    const answer = await fetchAnswer(`${origin}/v3/auth/status`, options).catch(() => null);
    if (answer?.status !== 200) return;
    if ((answer.json as { enabled?: unknown } | null)?.enabled === true) this.#needLogin.add(origin);
    else this.#needLogin.delete(origin);
  }

  /** See `CertificateRelayDeps.refusalAt`. */
  readonly refusalAt = ({ origin }: URL): string | null =>
    this.#needLogin.has(origin)
      ? `the member at ${origin} runs an older release, which accepts no forwarded certificate as a login; connect to a voter`
      : null;
}

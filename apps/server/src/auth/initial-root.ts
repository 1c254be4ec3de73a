/**
 * With `--initial-root-password-file`, a cluster that never had users gets the user root, and authentication is
 * enabled. The state says which step is next, so any voter continues where another one has stopped. Once users have
 * been changed in any other way, nothing is done: a changed password and `auth disable` persist.
 */
import { AuthService, AuthUserAddRequest, AuthUserGrantRoleRequest, RpcError, StatusCode } from '@understudy/protocol';
import { authChange, commands } from '@understudy/state-machine';
import type { Member } from '../member/member.js';
import { repeat } from '../member/repeat.js';
import { hashCost, PasswordHash } from './password-hash.js';

const ROOT = 'root';
const RETRY_MS = 100;

type Step = 'add' | 'grant' | 'enable';

/** Each change of users raises their revision by one, from 1 on; turning authentication on does not. */
function nextStep({ config, state }: Member): Step | null {
  if (typeof config.initialRootPassword !== 'string') return null;
  const { auth } = state.mvcc;
  if (auth.enabled) return null;
  if (auth.revision === 1) return 'add';
  if (auth.revision === 2 && auth.user(ROOT) !== undefined) return 'grant';
  return auth.revision === 3 && auth.isRoot(ROOT) ? 'enable' : null;
}

/** While this is true, the member serves no client: anybody could do anything. */
export function awaitsRoot(member: Member): boolean {
  return nextStep(member) !== null;
}

export function awaitedRoot(): RpcError {
  const text =
    'understudy: authentication is not enabled yet; a leader enables it, as --initial-root-password-file asks';
  return new RpcError(StatusCode.UNAVAILABLE, text, { retryable: true, outcome: 'not-applied' });
}

export class InitialRoot {
  readonly #member: Member;
  readonly stop: () => void;
  #trying = false;

  constructor(member: Member) {
    this.#member = member;
    this.stop = awaitsRoot(member) ? repeat(member, RETRY_MS, () => this.#try()) : () => {};
  }

  #try(): void {
    const member = this.#member;
    if (!awaitsRoot(member)) this.stop();
    else if (!this.#trying && member.node.leader !== 0 && !member.isLearner) {
      this.#trying = true;
      this.#create()
        .catch((error: unknown) => member.logger.debug({ err: error }, 'could not create the user root yet'))
        .finally(() => {
          this.#trying = false;
        });
    }
  }

  async #create(): Promise<void> {
    const member = this.#member;
    // A member that has just joined or started may not know yet of the users that there are.
    await member.readBarrier({ raw: null, timeoutMs: undefined });
    for (let step = nextStep(member); step !== null; step = nextStep(member)) {
      const { ok } = await member.propose(commands.changeAuth, await this.#change(step));
      // Another voter was first.
      if (!ok) return;
      if (step === 'enable') member.logger.info('created the user root, and enabled authentication');
    }
  }

  async #change(step: Step): Promise<ReturnType<typeof authChange>> {
    const { userAdd, userGrantRole, authEnable } = AuthService.methods;
    if (step === 'enable') return authChange(authEnable, {});
    if (step === 'grant') return authChange(userGrantRole, AuthUserGrantRoleRequest.create({ user: ROOT, role: ROOT }));
    const { initialRootPassword, bcryptCost } = this.#member.config;
    const hashedPassword = await new PasswordHash(hashCost(bcryptCost)).of(initialRootPassword ?? '');
    return authChange(userAdd, AuthUserAddRequest.create({ name: ROOT, hashedPassword }));
  }
}

// The user and password of a client: fixed, or from a function that is asked before each login.
import { after } from '@understudy/waiting';

/** A user and its password. */
export interface Credentials {
  readonly user: string;
  readonly password: string;
}

export type CredentialsSource = Credentials | (() => Credentials | Promise<Credentials>);

/** @throws Error if the function throws, returns something else, or takes too long */
export async function currentCredentials(source: CredentialsSource, timeoutMs: number): Promise<Credentials> {
  if (typeof source !== 'function') return source;
  let cancel = (): void => {};
  const timeout = new Promise<never>((_, reject) => {
    cancel = after(timeoutMs, () => reject(new Error(`it took longer than ${timeoutMs} ms`)));
  });
  try {
    const given = await Promise.race([source(), timeout]);
    if (typeof given?.user === 'string' && typeof given.password === 'string') return given;
    throw new Error('it must return { user, password }');
  } catch (cause) {
    throw new Error(`the credentials function failed: ${(cause as Error | undefined)?.message ?? cause}`, { cause });
  } finally {
    cancel();
  }
}

// The client of the page and who uses it. Credentials and tokens stay in that client: nothing is stored in the browser.
import { computed, signal } from '@preact/signals';
import { Client, ClientError } from '@understudy/client';
import { etcdErrorName } from '@understudy/protocol';
import { ENDPOINTS } from './endpoints.js';

export interface User {
  readonly name: string;
  readonly roles: readonly string[];
}

export type Phase =
  | { readonly kind: 'connecting' | 'login' | 'open' }
  | { readonly kind: 'unreachable'; readonly error: unknown };

export const phase = signal<Phase>({ kind: 'connecting' });

/** Null if users are off. */
export const user = signal<User | null>(null);

/** Why the calls of an administrator are forbidden; undefined if they are allowed. */
export const needsRoot = computed(() =>
  user.value === null || user.value.roles.includes('root')
    ? undefined
    : `This needs the role root, which ${user.value.name} does not have.`,
);

let current = new Client({ endpoints: ENDPOINTS });

export function client(): Client {
  return current;
}

export async function refreshSession(): Promise<void> {
  try {
    await current.ladder.standbyList();
    phase.value = { kind: 'open' };
  } catch (error) {
    const wantsUser = error instanceof ClientError && etcdErrorName(error.message) !== undefined;
    phase.value = wantsUser ? { kind: 'login' } : { kind: 'unreachable', error };
  }
}

export async function logIn(name: string, password: string): Promise<void> {
  replaceClient(new Client({ endpoints: ENDPOINTS, auth: { user: name, password } }));
  user.value = { name, roles: (await current.auth.userGet(name)).roles };
  phase.value = { kind: 'open' };
}

export function logOut(): void {
  replaceClient(new Client({ endpoints: ENDPOINTS }));
  user.value = null;
  phase.value = { kind: 'login' };
}

function replaceClient(next: Client): void {
  void current.close();
  current = next;
}

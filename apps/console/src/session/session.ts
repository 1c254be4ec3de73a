// The client of the page, who uses it, and its picture of the cluster. Password and tokens stay in the memory of that
// client: nothing is stored in the browser. A session is open once a picture arrives, which needs no quorum.
// The page is pinned to the first cluster that it sees: no call and no password goes to another one.
import { batch, computed, signal } from '@preact/signals';
import { Client, ClientError, type ClusterChange, type ClusterPicture, type Credentials } from '@understudy/client';
import { etcdErrorName, type Permission } from '@understudy/protocol';
import { ENDPOINTS, HOME_ENDPOINT } from './endpoints.js';

export interface User {
  readonly name: string;
  /** Empty until the cluster has named them, which needs a quorum. */
  readonly roles: readonly string[];
}

export type Phase =
  | { readonly kind: 'connecting' | 'open' }
  | { readonly kind: 'login' | 'unreachable'; readonly error?: unknown }
  | { readonly kind: 'cluster-changed'; readonly change: ClusterChange };

const RETRY_MS = 2000;
/** If another machine takes over within this time, the page does not report that it lost one. */
const FAILOVER_MS = 1500;
/** A password is checked slowly on purpose. */
const LOGIN_MS = 15_000;

export const phase = signal<Phase>({ kind: 'connecting' });

/** It outlasts the session. */
export const lastPicture = signal<ClusterPicture | undefined>(undefined);

/** For views, which are shown only in an open session. A component that calls it is rendered again with each picture. */
export function picture(): ClusterPicture {
  if (lastPicture.value === undefined) throw new Error('the session is not open');
  return lastPicture.value;
}

/** Undefined until the first picture. It never changes afterwards. */
export const clusterId = signal<number | undefined>(undefined);

/** False if the member that answers has no leader, so that only its local copy can be read. */
export const hasQuorum = computed(() => lastPicture.value?.state.confirmed === true);

/** False also if no machine answers the page: what it shows may be outdated, and nothing can be changed. */
export const isLive = computed(() => hasQuorum.value && lastPicture.value?.lost === undefined);

/** Changes with every user and role; 0 if authentication is disabled. */
export const authRevision = computed(() => lastPicture.value?.state.authRevision ?? 0);

/** Null if authentication is disabled. */
export const user = signal<User | null>(null);

export const userName = computed(() => user.value?.name);

/** The user's permissions, as last confirmed by a quorum. */
export const permissions = signal<readonly Permission[] | undefined>(undefined);

/** Why the calls of an administrator are forbidden; undefined if they are allowed. */
export const needsRoot = computed(() => {
  if (user.value === null || user.value.roles.includes('root')) return undefined;
  if (permissions.value === undefined)
    return 'This needs the role root, and the cluster has not yet confirmed your roles.';
  return `This needs the role root, which ${user.value.name} does not have.`;
});

let current: Client | undefined;

export function client(): Client {
  if (current === undefined) throw new Error('the session has not begun');
  return current;
}

/** Ends the present session and begins another. Resolves when that is open, or has failed. */
export function connect(auth?: Credentials): Promise<void> {
  void current?.close();
  const own = new Client({ endpoints: [HOME_ENDPOINT], auth, clusterId: clusterId.value });
  current = own;
  const { clusterSignal } = own;
  clusterSignal.addEventListener('abort', () => fail(own, auth, clusterSignal.reason));
  const settled = new Promise<void>((resolve) => void follow(own, auth, resolve).finally(resolve));
  // Only now, since a client begins at a random one of its endpoints.
  own.setEndpoints(ENDPOINTS);
  return settled;
}

/** Closes all views, and begins another session. Without credentials that is a logout. */
export function reconnect(auth?: Credentials): void {
  leave({ kind: 'connecting' });
  void connect(auth);
}

async function follow(own: Client, auth: Credentials | undefined, onOpen: () => void): Promise<void> {
  /** The revision of users and roles at which the user was looked up; it changes if a role does. */
  let identifiedAt: number | undefined;
  let wasLost = false;
  let lostTimer: ReturnType<typeof setTimeout> | undefined;
  try {
    for await (const next of own.ladder.observe({ timeoutMs: auth === undefined ? undefined : LOGIN_MS })) {
      if (clusterId.value === undefined) {
        clusterId.value = next.state.status?.header?.clusterId;
        if (clusterId.value === undefined) continue;
        // A client can be pinned only when it is created.
        return await connect(auth);
      }
      clearTimeout(lostTimer);
      if (next.lost !== undefined) {
        wasLost = true;
        lostTimer = setTimeout(() => (lastPicture.value = next), FAILOVER_MS);
        continue;
      }
      const { authRevision, confirmed } = next.state;
      batch(() => {
        lastPicture.value = next;
        if (authRevision === 0) user.value = null;
        else if (user.value === null || phase.value.kind !== 'open') user.value = { name: auth?.user ?? '', roles: [] };
        if (phase.value.kind !== 'open') phase.value = { kind: 'open' };
      });
      onOpen();
      // After an outage a call is needed anyway: only then does the client check that no revision was lost.
      const isKnown = authRevision === 0 || authRevision === identifiedAt;
      if (!confirmed || (isKnown && !wasLost)) continue;
      wasLost = false;
      identifiedAt = authRevision;
      void identify(own).then((isDone) => {
        if (!isDone) identifiedAt = undefined;
      });
    }
  } catch (error) {
    fail(own, auth, error);
  } finally {
    clearTimeout(lostTimer);
  }
}

function fail(own: Client, auth: Credentials | undefined, error: unknown): void {
  if (own !== current || phase.value.kind === 'cluster-changed') return;
  if (error instanceof ClientError && error.clusterChange !== undefined) {
    // No other session follows, so the user stays known, and gets its interrupted edit back.
    phase.value = { kind: 'cluster-changed', change: error.clusterChange };
    void own.close();
  } else if (wantsLogin(error)) leave({ kind: 'login', error: auth && error });
  else {
    leave({ kind: 'unreachable', error });
    setTimeout(() => own === current && phase.value.kind === 'unreachable' && connect(auth), RETRY_MS);
  }
}

/** False if there was no answer. */
async function identify(own: Client): Promise<boolean> {
  const who = await own.auth.whoAmI().catch(() => undefined);
  if (who === undefined || own !== current) return false;
  batch(() => {
    user.value = who.authEnabled ? { name: who.user, roles: who.roles } : null;
    permissions.value = who.permissions;
  });
  return true;
}

function leave(next: Phase): void {
  batch(() => {
    phase.value = next;
    user.value = null;
    permissions.value = undefined;
  });
}

function wantsLogin(error: unknown): boolean {
  if (!(error instanceof ClientError)) return false;
  const refusals = ['userEmpty', 'authFailed', 'noPasswordUser', 'userNotFound'];
  return error.code === 'UNAUTHENTICATED' || refusals.includes(etcdErrorName(error.message) ?? '');
}

/** Requests that change each part of the state that a backup has. Many are refused, as for a user that exists already. */
import { AuthService, KVService, LadderService, LeaseService, PutRequest, RequestOp } from '@understudy/protocol';
import type { Random } from '../random.js';
import type { Cluster } from './cluster.js';

type Request = (cluster: Cluster, random: Random) => Promise<unknown>;

const { methods: auth } = AuthService;
const { methods: kv } = KVService;
const { methods: leases } = LeaseService;

const NO_PASSWORD = { noPassword: true };

const key = (random: Random): Buffer => Buffer.from(`k${random.below(12)}`);
const pair = (random: Random) => ({ key: key(random), value: Buffer.from(random.hex(4)) });
/** Ids are reused, with other TTLs. */
const lease = (random: Random): bigint => BigInt(random.integer(1, 4));
const user = (random: Random): string => random.pick(['ann', 'bob']);
const role = (random: Random): string => random.pick(['dev', 'ops']);

const WEIGHTED: readonly (readonly [weight: number, Request])[] = [
  [12, (cluster, random) => cluster.call(kv.put, pair(random))],
  [6, (cluster, random) => cluster.call(kv.put, { ...pair(random), lease: lease(random) })],
  [2, putTwo],
  [2, (cluster, random) => cluster.call(kv.deleteRange, { key: key(random) })],
  [1, (cluster, random) => cluster.call(kv.compact, { revision: cluster.revision - random.pick([0, 5, 40]) })],
  [4, (cluster, random) => cluster.call(leases.leaseGrant, { id: lease(random), ttl: random.integer(3, 40) })],
  [2, (cluster, random) => cluster.call(leases.leaseRevoke, { id: lease(random) })],
  [1, (cluster, random) => cluster.call(auth.userAdd, { name: user(random), options: NO_PASSWORD })],
  [1, (cluster, random) => cluster.call(auth.userDelete, { name: user(random) })],
  [1, (cluster, random) => cluster.call(auth.roleDelete, { role: role(random) })],
  [1, grantAccess],
  [1, enableAuthentication],
  [1, (cluster) => cluster.call(auth.authDisable)],
  [
    1,
    (cluster, random) =>
      cluster.call(LadderService.methods.policySet, {
        fields: [{ name: 'maxAutoRemovals', value: `${random.integer(1, 9)}` }],
      }),
  ],
];
const REQUESTS = WEIGHTED.flatMap(([weight, request]) => Array<Request>(weight).fill(request));

const MAX_PAUSE_MS = 600;

/** Goes on until the cluster has ended. The requests of a burst are often applied in one batch. */
export function sendRequests(cluster: Cluster, random: Random): void {
  if (cluster.hasEnded) return;
  const burst = cluster.isIdle ? 0 : random.pick([1, 1, 1, 4]);
  for (let sent = 0; sent < burst; sent++) void random.pick(REQUESTS)(cluster, random);
  cluster.fleet.clock.after(random.below(MAX_PAUSE_MS), () => sendRequests(cluster, random));
}

function putTwo(cluster: Cluster, random: Random): Promise<unknown> {
  const put = (): RequestOp => RequestOp.create({ requestPut: PutRequest.create(pair(random)) });
  return cluster.call(kv.txn, { success: [put(), put()] });
}

async function grantAccess(cluster: Cluster, random: Random): Promise<void> {
  const name = role(random);
  await cluster.call(auth.roleAdd, { name });
  await cluster.call(auth.roleGrantPermission, {
    name,
    perm: { permType: 2, key: key(random), rangeEnd: Buffer.from('l') },
  });
  await cluster.call(auth.userGrantRole, { user: user(random), role: name });
}

async function enableAuthentication(cluster: Cluster): Promise<void> {
  await cluster.call(auth.userAdd, { name: 'root', options: NO_PASSWORD });
  await cluster.call(auth.userGrantRole, { user: 'root', role: 'root' });
  await cluster.call(auth.authEnable);
}

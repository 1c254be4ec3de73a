// Checks the addresses that members advertise. Behind a tunnel or NAT, they may lead nowhere, or to another cluster.
import type { ResponseHeader } from '@understudy/protocol';
import type { Connection } from '../connections/connection.js';
import type { Endpoint } from '../connections/endpoint.js';
import type { EndpointPool } from '../connections/endpoint-pool.js';

/** Leaves out the endpoints of other clusters. Empty unless one has shown the client's cluster. Sends them no credentials. */
export async function verifiedEndpoints(pool: EndpointPool, offered: readonly Endpoint[]): Promise<Endpoint[]> {
  const verdicts = await Promise.all(offered.map((endpoint) => isOwn(pool, endpoint)));
  return verdicts.includes(true) ? offered.filter((_, index) => verdicts[index] !== false) : [];
}

/** Undefined if the endpoint does not answer. */
async function isOwn(pool: EndpointPool, endpoint: Endpoint): Promise<boolean | undefined> {
  const known = pool.stateAt(endpoint);
  if (known?.open) return known.role !== 'foreign';
  return await pool.side.use(
    endpoint,
    async (connection) => connection.clusterId === pool.identity.id && !(await isTwin(pool, connection)),
  );
}

/** Servers that were started with the same flags, such as etcd's defaults, have the same ids. Their revisions differ. */
async function isTwin(pool: EndpointPool, candidate: Connection): Promise<boolean> {
  const present = pool.route(true, undefined)?.connection;
  if (present?.memberId !== candidate.memberId) return false;
  let last: ResponseHeader | undefined;
  for (const connection of [present, candidate, present]) {
    const header = (await connection.status().catch(() => undefined))?.header;
    if (header?.memberId !== candidate.memberId) return false;
    if (last !== undefined && header.revision < last.revision) return true;
    last = header;
  }
  return false;
}

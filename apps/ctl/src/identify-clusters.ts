// Which cluster each endpoint of `status` belongs to. Two clusters with one CA both look healthy from the inside.
import { type Problem, problemOf } from '@understudy/membership';
import { atMost } from '@understudy/waiting';
import { endpointAt, LOCAL_ENDPOINT } from './cluster-dir/connection.js';
import { clientFor, type GlobalFlags } from './global-flags.js';
import { hexId } from './output/byte-text.js';

/** After the first answer, a machine that is switched off delays the status by no more than this. */
const GRACE_MS = 1000;
const REMEDY =
  'Find the one with your data by "ctl --endpoints ENDPOINT status". Stop the machines of the other, move their data directories away, and correct "machines" or --endpoints.';

interface Identified {
  /** Those that the status may use: none of them is known to lead to a second cluster. */
  readonly endpoints: readonly string[];
  readonly problems: readonly Problem[];
}

/** With the endpoints of a folder, the local server is asked too. It counts only if it answers with the folder's CA. */
export async function identifyClusters(flags: GlobalFlags): Promise<Identified> {
  const { endpoints: given, hasEndpoints, discovery, machineList } = flags;
  const isFromFolder = machineList !== undefined && !hasEndpoints && discovery.domain === '';
  const asked = [...new Set(isFromFolder ? [...given, ...machineList.hosts.map(endpointAt), LOCAL_ENDPOINT] : given)];
  if (asked.length < 2) return { endpoints: given, problems: [] };
  const ids = await clusterIdsAt(asked, flags);
  const answering = asked.filter((endpoint) => ids.has(endpoint));
  const shown = ids.get(LOCAL_ENDPOINT) ?? ids.get(answering[0] ?? '');
  const endpoints = [
    ...answering.filter((endpoint) => ids.get(endpoint) === shown),
    ...given.filter((endpoint) => !ids.has(endpoint)),
  ];
  const clusters = [...new Set(answering.map((endpoint) => ids.get(endpoint)))].map(
    (id) => `${id} at ${answering.filter((endpoint) => ids.get(endpoint) === id).join(', ')}`,
  );
  if (clusters.length < 2) return { endpoints, problems: [] };
  const text = `The machines that were asked belong to ${clusters.length} clusters (${clusters.join('; ')}), and this is the status of ${shown}`;
  return { endpoints, problems: [{ ...problemOf('other-cluster', null), text, remedy: REMEDY }] };
}

/** Has only the endpoints that answer. */
async function clusterIdsAt(endpoints: readonly string[], flags: GlobalFlags): Promise<ReadonlyMap<string, string>> {
  const ids = new Map<string, string>();
  const first = Promise.withResolvers<void>();
  const timeoutMs = Math.min(flags.dialTimeoutMs, flags.commandTimeoutMs);
  // A client stays with the first cluster that it meets, so each endpoint gets its own. A login would need a quorum.
  const clients = endpoints.map((endpoint) => ({
    endpoint,
    client: clientFor({ ...flags, user: '' }, [endpoint], { findVoters: false }),
  }));
  const all = Promise.allSettled(
    clients.map(async ({ endpoint, client }) => {
      const { header } = await client.maintenance.status(endpoint, { timeoutMs, retry: 'never' });
      if (header?.clusterId) ids.set(endpoint, hexId(header.clusterId));
      first.resolve();
    }),
  );
  await Promise.race([all, first.promise]);
  await atMost(GRACE_MS, all);
  await Promise.all(clients.map(({ client }) => client.close()));
  return ids;
}

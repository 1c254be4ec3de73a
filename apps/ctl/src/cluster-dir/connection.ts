// The endpoints and credentials of a cluster folder, for the flags that nothing else has set. The folder's password
// goes only to servers whose certificates are verified.
import { once } from 'node:events';
import { connect } from 'node:net';
import { usesTls } from '../client-endpoints.js';
import { readClusterDir } from './read-cluster-dir.js';

const CLIENT_PORT = 2379;
const LOCAL_HOST = '127.0.0.1';
/** Longer than a command such as `watch` runs. The certificate never leaves this process's memory. */
const CERTIFICATE_MS = 365 * 86_400_000;

interface ConnectionFlags {
  readonly endpoints: readonly string[];
  readonly hasEndpoints: boolean;
  readonly dialTimeoutMs: number;
  readonly tls: { readonly cacert: string; readonly cert: string; readonly insecure: boolean };
  readonly user: string;
  readonly password: string | undefined;
  readonly token: string;
}

/** A server with a cluster folder also serves clients here. */
export const LOCAL_ENDPOINT = endpointAt(LOCAL_HOST);

export function endpointAt(host: string): string {
  return `https://${host}:${CLIENT_PORT}`;
}

/** `discovered` are endpoints from DNS, which replace all others. */
export async function withClusterDir<Flags extends ConnectionFlags>(
  flags: Flags,
  path: string,
  discovered?: readonly string[],
): Promise<Flags> {
  const folder = await readClusterDir(path);
  const { tls, user, token, password } = flags;
  const endpoints =
    discovered ?? (flags.hasEndpoints ? flags.endpoints : await endpointsOf(folder.machines, flags.dialTimeoutMs));
  const needsLogin = folder.passwordFile !== '' && user === '' && token === '' && tls.cert === '';
  const isPasswordWithheld = needsLogin && password === undefined && (tls.insecure || !endpoints.every(usesTls));
  const logsIn = needsLogin && !isPasswordWithheld;
  const issued =
    folder.requiresCertificates && tls.cert === '' && (await folder.clientCertificate('root', CERTIFICATE_MS));
  return {
    ...flags,
    machineList: { file: folder.file, hosts: folder.machines },
    endpoints,
    isPasswordWithheld,
    ...(logsIn && { user: 'root' }),
    ...(logsIn && password === undefined && { password: folder.password(), passwordFile: folder.passwordFile }),
    tls: {
      ...tls,
      cacert: tls.cacert || folder.caFile,
      ...(issued && { issued: { cert: issued.cert, key: issued.key } }),
    },
  };
}

/** The listed machines, with one that is up first. If all are gone, a server on this machine may still know the cluster. */
async function endpointsOf(machines: readonly string[], timeoutMs: number): Promise<string[]> {
  const up = await firstUp(machines, timeoutMs);
  const local = up === undefined ? await firstUp([LOCAL_HOST], timeoutMs) : undefined;
  const hosts = local === undefined ? new Set([up ?? [], machines].flat()) : [local];
  return [...hosts].map(endpointAt);
}

async function firstUp(hosts: readonly string[], timeoutMs: number): Promise<string | undefined> {
  const signal = AbortSignal.timeout(timeoutMs);
  const sockets = hosts.map((host) => connect(CLIENT_PORT, host.replace(/^\[|\]$/g, '')).on('error', () => undefined));
  const connected = sockets.map((socket, at) => once(socket, 'connect', { signal }).then(() => hosts[at]));
  const first = await Promise.any(connected).catch(() => undefined);
  for (const socket of sockets) socket.destroy();
  return first;
}

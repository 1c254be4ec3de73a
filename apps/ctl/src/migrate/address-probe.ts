// Probes of etcd's peer ports, for which ctl has no certificate; and the identity of the machine that probes.
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFile, readlink } from 'node:fs/promises';
import { get, type IncomingMessage } from 'node:http';
import { connect, type Socket } from 'node:net';
import { hostname } from 'node:os';
import { urlToHttpOptions } from 'node:url';
import type { Probe } from './stop-evidence.js';

export const PROBE_TIMEOUT_MS = 2000;

export async function probePeer(url: string): Promise<Probe> {
  let socket: Socket | undefined;
  try {
    const { hostname: host, port, protocol } = urlToHttpOptions(new URL(url));
    socket = connect({ host: host ?? '', port: Number(port ?? (protocol === 'https:' ? 443 : 80)) });
    await once(socket, 'connect', { signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) });
    return { is: 'listening' };
  } catch (error) {
    return failedProbe(error as Error);
  } finally {
    socket?.destroy();
  }
}

/** Without TLS, a peer port names its cluster. With TLS, an accepted connection has to do. */
export async function isPeerOf(clusterId: string, url: string): Promise<boolean> {
  if (!url.startsWith('http:')) return url.startsWith('https:') && (await probePeer(url)).is === 'listening';
  const options = { agent: false, signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(new URL('/members', url), options, resolve).on('error', reject);
  }).catch(() => undefined);
  response?.destroy();
  return response?.headers['x-etcd-cluster-id'] === clusterId;
}

export function failedProbe(error: Error): Probe {
  const { code, message } = (error.cause instanceof Error ? error.cause : error) as NodeJS.ErrnoException;
  return code === 'ECONNREFUSED' ? { is: 'down' } : { is: 'unknown', why: message || error.message };
}

/** Differs between machines and between network namespaces, in which one address may mean different things. */
export async function machineId(): Promise<string> {
  const linuxIds = [readFile('/proc/sys/kernel/random/boot_id', 'utf8'), readlink('/proc/self/ns/net')];
  const parts = [hostname(), ...(await Promise.all(linuxIds.map((id) => id.catch(() => ''))))];
  return createHash('sha256').update(parts.join()).digest('hex').slice(0, 32);
}

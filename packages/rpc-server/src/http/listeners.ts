/**
 * Binds servers to the URLs of a flag, with errors that name the flag. A URL is served on every address of its
 * host, since clients may use any of them.
 */
import { lstat, unlink } from 'node:fs/promises';
import { connect, type Server } from 'node:net';
import { flagError } from '../tls/port-error.js';
import type { DescriptorReserve } from './descriptor-reserve.js';
import { covers, type ListenAddress, listenAddresses, widestFirst } from './listen-addresses.js';

/**
 * Binds a server to an address, which is a unix socket if it has a path; resolves when it takes connections. Rejects with
 * the codes of the system.
 */
export type Listen = (
  server: Server,
  address: { readonly host: string; readonly port: number; readonly path?: string },
) => Promise<void>;

interface Listener {
  readonly address: ListenAddress;
  readonly server: Server;
}

export interface BoundUrls {
  readonly servers: readonly Server[];
  /** In the given order. Port 0 is replaced by the port that the system chose. */
  readonly urls: readonly string[];
}

/** How often the system is asked for another port if the one that it chose is in use on another address of the host. */
const PORT_ATTEMPTS = 10;
const MAX_SOCKET_PATH_BYTES = process.platform === 'linux' ? 107 : 103;

/** Listens on every URL; on failure closes what was opened and throws PortError. */
export async function listenOnUrls(...args: Parameters<typeof bindUrls>): Promise<readonly Server[]> {
  return (await bindUrls(...args)).servers;
}

/** The same, with the URLs as they are served. */
export async function bindUrls(
  urls: readonly string[],
  flag: string,
  createServer: (secure: boolean) => Server,
  reserve?: DescriptorReserve,
  listen: Listen = listenOnSystem,
): Promise<BoundUrls> {
  const open: Listener[] = [];
  const served = new Map<string, string>();
  for (const url of widestFirst(urls)) {
    try {
      served.set(url, await listenOnUrl(url, open, createServer, listen));
    } catch (error) {
      for (const { server } of open) server.close();
      const failure = error as NodeJS.ErrnoException;
      const detail = `cannot listen on ${url}: ${explain(failure)}`;
      const code = failure.code === 'EADDRINUSE' ? 'in-use' : 'invalid';
      throw flagError(flag, detail, code);
    }
  }
  const servers = open.map(({ server }) => server);
  for (const server of servers) reserve?.protect(server);
  return { servers, urls: urls.map((url) => served.get(url) ?? url) };
}

/** Adds to `open`. Resolves with the URL as it is served. */
async function listenOnUrl(
  url: string,
  open: Listener[],
  createServer: (secure: boolean) => Server,
  listen: Listen,
): Promise<string> {
  const addresses = await listenAddresses(url);
  for (let attempt = 1; ; attempt += 1) {
    const before = open.length;
    try {
      const port = await listenOnAddresses(addresses, open, createServer, listen);
      return isAnyPort(url) ? url.replace(/0$/, String(port)) : url;
    } catch (error) {
      const isTaken = (error as NodeJS.ErrnoException).code === 'EADDRINUSE';
      if (!isAnyPort(url) || !isTaken || attempt === PORT_ATTEMPTS) throw error;
      for (const { server } of open.splice(before)) server.close();
    }
  }
}

/** Skips an address that the machine does not have, such as ::1, if there is another. Resolves with the port. */
async function listenOnAddresses(
  addresses: readonly ListenAddress[],
  open: Listener[],
  createServer: (secure: boolean) => Server,
  listen: Listen,
): Promise<number> {
  let port: number | null = null;
  let missing: unknown = null;
  for (const found of addresses) {
    const address: ListenAddress = found.port === 0 && port !== null ? { ...found, port } : found;
    try {
      if (!open.some((other) => covers(other.address, address))) {
        const server = createServer(address.secure);
        await listen(server, address);
        port = portOf(server) ?? address.port;
        open.push({ address: { ...address, port }, server });
      }
      port ??= address.port;
    } catch (error) {
      if (!isMissingAddress(error as NodeJS.ErrnoException)) throw error;
      missing = error;
    }
  }
  if (port === null) throw missing;
  return port;
}

function isAnyPort(url: string): boolean {
  return /^https?:.*:0$/.test(url);
}

/** Null for a unix socket. */
function portOf(server: Server): number | null {
  const address = server.address();
  return typeof address === 'object' ? (address?.port ?? null) : null;
}

/** On the network of this machine. */
export const listenOnSystem: Listen = async (server, { host, port, path }) => {
  if (path !== undefined) {
    refuseLongPath(path);
    await removeLeftSocket(path);
  }
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    // Workers of node:cluster would otherwise share the port, each with a store of its own.
    server.listen({ ...(path === undefined ? { host, port, noDelay: true } : { path }), exclusive: true }, () => {
      server.removeListener('error', reject);
      // If a connection cannot be accepted, for instance without file descriptors, only that client is affected.
      server.on('error', () => undefined);
      resolve();
    });
  });
};

/** Node's own error does not name the limit. */
function refuseLongPath(path: string): void {
  const bytes = Buffer.byteLength(path);
  if (bytes <= MAX_SOCKET_PATH_BYTES || process.platform === 'win32') return;
  throw new Error(`the path has ${bytes} bytes; that of a socket may have ${MAX_SOCKET_PATH_BYTES}`);
}

/** A killed process leaves its socket file behind. The path is deleted only if it is a socket that refuses connections. */
async function removeLeftSocket(path: string): Promise<void> {
  const isSocket = await lstat(path).then(
    (found) => found.isSocket(),
    () => false,
  );
  if (!isSocket) return;
  const isLeft = await new Promise<boolean>((resolve) => {
    const probe = connect({ path }, () => {
      probe.destroy();
      resolve(false);
    });
    probe.once('error', ({ code }: NodeJS.ErrnoException) => resolve(code === 'ECONNREFUSED'));
  });
  if (isLeft) await unlink(path);
}

function isMissingAddress({ code }: NodeJS.ErrnoException): boolean {
  return code === 'EADDRNOTAVAIL' || code === 'EAFNOSUPPORT';
}

function explain(error: NodeJS.ErrnoException): string {
  switch (error.code) {
    case 'EADDRINUSE':
      return 'the port is in use by another process';
    case 'EACCES':
      return 'not permitted to use this port';
    case 'EADDRNOTAVAIL':
      return 'the address is not one of this machine';
    default:
      return error.message;
  }
}

// Parses endpoints. They are written as for etcd's tools (`127.0.0.1:2379`, `http://host:2379`, `unix://path`) and
// kept as WebSocket URLs; `https` becomes `wss`. Pure: nothing is resolved or opened.

export interface Endpoint {
  /** The endpoint as the user wrote it; errors and `status(endpoint)` use this name. */
  readonly name: string;
  /** The dialled URL: `ws://127.0.0.1:2379/`. Two spellings of one address have the same URL. */
  readonly url: string;
  readonly secure: boolean;
  /** The path of a unix socket. Its `url` only tells it from other endpoints. */
  readonly socketPath?: string;
}

export type ParsedEndpoint =
  { readonly ok: true; readonly endpoint: Endpoint } | { readonly ok: false; readonly reason: string };

const SCHEMES: Readonly<Record<string, string>> = { 'http:': 'ws:', 'https:': 'wss:', 'ws:': 'ws:', 'wss:': 'wss:' };
const DEFAULT_PORT = '2379';

/** As in etcd, `unix://a/b` and `unix:a/b` are below the working directory, `unix:///a` and `unix:/a` are not. */
const SOCKET = /^unix(s?):(?!\d+$)(?:\/\/)?(.*)$/s;

/**
 * Reads `host:port`, `host` (port 2379), a url of http, https, ws or wss with neither user, query nor fragment, or the
 * path of a socket after `unix:` or, with TLS, `unixs:`.
 */
export function parseEndpoint(text: string): ParsedEndpoint {
  const name = text.trim();
  if (name === '') return { ok: false, reason: 'an endpoint is empty' };
  const [, tls, socketPath] = SOCKET.exec(name) ?? [];
  if (socketPath === '') return { ok: false, reason: `${quote(name)} has no path` };
  if (socketPath !== undefined) {
    return { ok: true, endpoint: { name, url: `unix${tls}:${socketPath}`, secure: tls === 's', socketPath } };
  }
  const bare = !name.includes('://');
  let url: URL;
  try {
    url = new URL(bare ? `http://${name}` : name);
  } catch {
    return { ok: false, reason: `${quote(name)} is neither host:port nor a url` };
  }
  const scheme = Object.hasOwn(SCHEMES, url.protocol) ? SCHEMES[url.protocol] : undefined;
  if (scheme === undefined) return { ok: false, reason: `${quote(name)} has the scheme ${quote(url.protocol)}` };
  if (url.username !== '' || url.password !== '' || url.search !== '' || url.hash !== '') {
    return { ok: false, reason: `${quote(name)} may have no user, password, query or fragment` };
  }
  const port = bare && url.port === '' ? portOfBare(name) : url.port;
  const authority = port === '' ? url.hostname : `${url.hostname}:${port}`;
  return { ok: true, endpoint: { name, url: `${scheme}//${authority}${url.pathname}`, secure: scheme === 'wss:' } };
}

/**
 * An endpoint that a server has named. Undefined if it is a socket, which is on that server's machine, or if it would
 * lead from an encrypted connection to one that is not.
 */
export function offeredEndpoint(url: string, needsTls: boolean): Endpoint | undefined {
  const parsed = parseEndpoint(url);
  if (!parsed.ok || parsed.endpoint.socketPath !== undefined) return undefined;
  return parsed.endpoint.secure || !needsTls ? parsed.endpoint : undefined;
}

// The port of an endpoint without a scheme. The URL parser drops `:80`, since that is http's default port; without any
// port, etcd's is meant.
function portOfBare(name: string): string {
  return /^[^/]*:0*80(\/|$)/.test(name) ? '80' : DEFAULT_PORT;
}

function quote(text: string): string {
  return JSON.stringify(text);
}

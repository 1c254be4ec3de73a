/**
 * Decides which HTTP requests are accepted. A browser sends the origin of the page (Origin) and the name of the server
 * that it used (Host). An unknown value of either means a cross-site request or DNS rebinding, and is refused unless it
 * is in a list. IP addresses cannot be rebound and are always accepted. A request without Origin does not come from a
 * page that could change data: services and probes may use any host name, unless there is a list of names.
 */
import { isIP } from 'node:net';

export interface HostGuardOptions {
  /** The host names of this server, from the URLs that it listens on and advertises. */
  readonly ownHosts: readonly string[];
  /** Host names from `--host-whitelist`, with or without a port; `*` accepts any. If set, others are refused. */
  readonly extraHosts: readonly string[];
  /** Web origins besides our own, from `--cors`; `*` accepts any. */
  readonly origins: readonly string[];
  /** Whether an origin, in lower case, is that of another machine of the cluster. Default: none is. */
  readonly isSibling?: ((origin: string) => boolean) | undefined;
}

export type HostCheck = { readonly ok: true } | { readonly ok: false; readonly text: string };

const OK: HostCheck = { ok: true };

export class HostGuard {
  readonly #hosts: ReadonlySet<string>;
  /** True if the host name of clients that are not web pages is checked too. */
  readonly #isStrict: boolean;
  readonly #origins: ReadonlySet<string>;
  readonly #isSibling: HostGuardOptions['isSibling'];

  constructor(options: HostGuardOptions) {
    this.#hosts = new Set(
      ['localhost', ...options.ownHosts, ...options.extraHosts.map(hostName)].map((host) => host.toLowerCase()),
    );
    this.#isStrict = options.extraHosts.length > 0;
    this.#origins = new Set(options.origins.map((origin) => origin.toLowerCase().replace(/\/$/, '')));
    this.#isSibling = options.isSibling;
  }

  /** With `strict`, the host is checked even if there is no origin and no list of names. */
  check(host: string | undefined, origin: string | undefined, strict = false): HostCheck {
    const checksHost = strict || this.#isStrict || origin !== undefined;
    if (checksHost && host !== undefined && !this.#acceptsHost(host)) {
      return { ok: false, text: `host "${host.slice(0, 100)}" is not one of this server's; see --host-whitelist` };
    }
    if (origin !== undefined && !this.#acceptsOrigin(origin, host)) {
      return { ok: false, text: `origin "${origin.slice(0, 100)}" may not use this server; see --cors` };
    }
    return OK;
  }

  /** The origin to echo in Access-Control-Allow-Origin; null for none. */
  allowedOrigin(origin: string | undefined, host: string | undefined): string | null {
    return origin !== undefined && this.#acceptsOrigin(origin, host) ? origin : null;
  }

  #acceptsHost(host: string): boolean {
    if (this.#hosts.has('*')) return true;
    const name = hostName(host);
    return isIP(name) !== 0 || this.#hosts.has(name);
  }

  #acceptsOrigin(origin: string, host: string | undefined): boolean {
    const lower = origin.toLowerCase();
    if (this.#origins.has('*') || this.#origins.has(lower)) return true;
    const own = host?.toLowerCase();
    if (own !== undefined && (lower === `http://${own}` || lower === `https://${own}`)) return true;
    return this.#isSibling?.(lower) === true;
  }
}

/** The name in a Host header: without the port, without the brackets of an IPv6 literal. */
function hostName(host: string): string {
  const bracketed = /^\[([^\]]*)\](:\d+)?$/.exec(host);
  if (bracketed) return bracketed[1] as string;
  return host.replace(/:\d*$/, '').toLowerCase();
}

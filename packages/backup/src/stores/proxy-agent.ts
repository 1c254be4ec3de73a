/**
 * Applies HTTP_PROXY, HTTPS_PROXY and NO_PROXY. It decides for each request, since the bucket, a redirect to its region
 * and the token service have different hosts.
 */
import { setMaxListeners } from 'node:events';
import { type ClientRequest, Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import type { Socket } from 'node:net';
import { checkServerIdentity } from 'node:tls';
import { Agent, type AgentConnectOpts } from 'agent-base';
import { HttpProxyAgent } from 'http-proxy-agent';
import { HttpsProxyAgent } from 'https-proxy-agent';
import { getProxyForUrl } from 'proxy-from-env';

export class ProxyAgent extends Agent {
  /** Host and port of the proxy of the last request, for messages; null after a direct request. */
  lastProxy: string | null = null;
  /** By the scheme of the request and the URL of the proxy. */
  readonly #agents = new Map<string, HttpAgent>();
  /** Closes the sockets that still wait for a tunnel, which no agent tracks. */
  readonly #closing = new AbortController();

  constructor() {
    super({ keepAlive: true });
    setMaxListeners(0, this.#closing.signal);
  }

  connect(request: ClientRequest, { secureEndpoint }: AgentConnectOpts): HttpAgent {
    const scheme = secureEndpoint ? 'https' : 'http';
    const proxy = proxyFor(scheme, String(request.getHeader('host')));
    this.lastProxy = proxy?.host ?? null;
    const route = `${scheme} ${proxy}`;
    const agent = this.#agents.get(route) ?? this.#newAgent(secureEndpoint, proxy);
    this.#agents.set(route, agent);
    return agent;
  }

  override destroy(): void {
    for (const agent of this.#agents.values()) agent.destroy();
    this.#closing.abort();
  }

  #newAgent(isSecure: boolean, proxy: URL | null): HttpAgent {
    if (proxy === null) return new (isSecure ? HttpsAgent : HttpAgent)({ keepAlive: true });
    const { signal } = this.#closing;
    // On a reused socket, HttpProxyAgent would send the path in place of the whole URL.
    if (!isSecure) return new HttpProxyAgent(proxy, { keepAlive: false, signal });
    return new TunnelAgent(proxy, { keepAlive: true, signal });
  }
}

/** For an endpoint that is an IP address, HttpsProxyAgent would check the certificate against "localhost". */
class TunnelAgent extends HttpsProxyAgent<string> {
  override connect(request: ClientRequest, options: AgentConnectOpts): Promise<Socket> {
    const check: typeof checkServerIdentity = (_, certificate) => checkServerIdentity(options.host ?? '', certificate);
    return super.connect(request, { ...options, secureEndpoint: true, checkServerIdentity: check });
  }
}

function proxyFor(scheme: string, host: string): URL | null {
  const url = getProxyForUrl(`${scheme}://${host}`);
  if (url === '') return null;
  if (/^https?:/i.test(url) && URL.canParse(url)) return new URL(url);
  // The value may contain a password.
  throw new Error(`${scheme.toUpperCase()}_PROXY or ALL_PROXY must be a URL such as http://HOST:PORT`);
}

/** How this machine connects to others. */
import type { IncomingHttpHeaders } from 'node:http';
import type { Agent } from 'node:https';
import type { LookupFunction } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import type { Connect } from '@understudy/transport-ws';

export interface DialTls extends Pick<ConnectionOptions, 'minVersion' | 'maxVersion'> {
  readonly cert: string;
  readonly key: string;
  readonly ca?: string;
  readonly allowPartialTrustChain?: boolean;
}

export interface Dial {
  /** The TLS options for https; if undefined, Node's default CAs are trusted and no client certificate is sent. */
  readonly tls: DialTls | undefined;
  /** Undefined for the system's network. */
  readonly connect: Connect | undefined;
  /** Undefined for `dns.lookup`. Its time does not count towards the timeout of a dial. */
  readonly lookup?: LookupFunction | undefined;
  /** This machine's cluster secrets, if `survey` is to compare them with those of the machines that it asks. */
  readonly secrets?: readonly Uint8Array[];
  /** This machine's peer URL, if the machines that `survey` asks are to ask it in turn. */
  readonly caller?: string;
  /** Further headers for the requests of `survey`. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Keeps https connections on the system's network between requests. Without it, each request has its own. */
  readonly agent?: Agent;
  /** Makes the requests of `survey`, for a host that must verify the answers. Default: `fetchAnswer`. */
  readonly fetch?: (url: string, options: FetchOptions) => Promise<Fetched>;
  /** For a host with client ports: the peer URLs that the one at `url` names. Never rejects. */
  readonly locate?: (url: string, dial: Dial, timeoutMs: number) => Promise<string[]>;
}

export interface FetchOptions {
  /** The timeout, which excludes the DNS lookup. */
  readonly timeoutMs: number;
  readonly dial: Pick<Dial, 'connect' | 'lookup' | 'agent'> & { readonly tls: Partial<DialTls> | undefined };
  /** Default: POST with a body, else GET. */
  readonly method?: string;
  readonly body?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** The most redirects to follow; 0 by default. */
  readonly redirects?: number;
}

export interface Fetched {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  /** Null unless the status is 200 and the body is within the limit. */
  readonly json: unknown;
}

export const PLAIN_DIAL: Dial = { tls: undefined, connect: undefined };

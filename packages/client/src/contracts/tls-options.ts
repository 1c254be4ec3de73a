// Options for `https` endpoints, with the names of `node:tls`.

/** TLS options for `https` endpoints, as for `node:tls`. */
export interface TlsOptions {
  /** Certificate authorities that may have signed the server's certificate, PEM. Default: those that Node trusts. */
  readonly ca?: string | Buffer | (string | Buffer)[];
  /** The client's own certificate, PEM, if the server asks for one. */
  readonly cert?: string | Buffer;
  readonly key?: string | Buffer;
  /** Refuse a server with an invalid certificate. Default true; use false only in tests. */
  readonly rejectUnauthorized?: boolean;
  /** The name that the server's certificate must have. Default: the endpoint's host. */
  readonly servername?: string;
}

/** As in Go, a trusted intermediate CA counts without its root. */
export const TRUST = { allowPartialTrustChain: true } as const;

/** Sends the clients of the port on to another server, by forwarding or by a redirect. The counterpart of `rpcBackend`. */
import type { IncomingMessage } from 'node:http';
import type { Logger } from '../calls/logger.js';
import type { ConnectionOptions } from '../grpc/connection-options.js';
import { admitRequest, admitUpgrade } from '../http/admit-request.js';
import { wasForwarded } from '../http/forwarded.js';
import type { HostGuard } from '../http/host-guard.js';
import { carriesCredentials } from '../proxy/credentials.js';
import { forwardRequest } from '../proxy/forward-http.js';
import { Http2Forwarding } from '../proxy/forward-http2.js';
import { type ForwardedSocket, forwardUpgrade } from '../proxy/forward-socket.js';
import type { ForwardOptions } from '../proxy/member-socket.js';
import { RedirectTargets } from '../proxy/redirect-targets.js';
import { directionsTo, type RefusalDeps, refuseRequest, refuseUpgrade } from '../proxy/refusal.js';
import type { DialTls } from '../tls/tls-certificates.js';
import type { ClientBackend } from './client-port.js';
import type { HttpRoutes } from './http-routes.js';

export interface ForwardingBackendDeps extends ForwardOptions {
  readonly guard: HostGuard;
  readonly logger: Logger;
  /** The client URLs of the servers to try, in order. It is called for each request. */
  readonly targets: () => readonly URL[];
  /** The TLS options for targets with https URLs. */
  readonly tls?: DialTls | undefined;
  /** Whether this process would serve a new connection itself. A gRPC client without a token is then asked to open one. */
  readonly servesDirectly?: (() => boolean) | undefined;
  /** The routes of the port, for requests over HTTP/2. */
  readonly routes?: HttpRoutes | undefined;
}

export interface ForwardingBackendOptions extends ConnectionOptions {
  /**
   * `auto` forwards gRPC, WebSocket, logins and requests with a token, and redirects the rest. With `redirect`, gRPC calls
   * fail with UNAVAILABLE.
   */
  readonly mode: 'auto' | 'forward' | 'redirect';
}

/** The options of `rpcBackend` mean the same here, but the target checks the size of requests. */
export function forwardingBackend(deps: ForwardingBackendDeps, options: ForwardingBackendOptions): ClientBackend {
  const { guard, logger, tls } = deps;
  const { mode } = options;
  const onDefect = (err: unknown): void =>
    logger.error({ err }, 'a call could not be forwarded because of an internal error');
  const targets = (needsForwarding: boolean): readonly URL[] =>
    mode === 'forward' || (mode === 'auto' && needsForwarding) ? deps.targets() : [];
  const targetsOf = ({ url, headers }: IncomingMessage, isUpgrade: boolean): readonly URL[] =>
    wasForwarded(headers) ? [] : targets(isUpgrade || carriesCredentials(url, headers));
  const refusals = refusalsOf(deps);
  const http2 = new Http2Forwarding({ ...deps, ...refusals, tls, targets, onDefect }, options);
  const webSockets = new Set<ForwardedSocket>();
  return {
    onRequest(request, response) {
      if (!admitRequest(guard, request, response)) return;
      const members = targetsOf(request, false);
      if (members.length === 0) refuseRequest(refusals, request, response).catch(onDefect);
      else forwardRequest(request, response, members, tls, deps);
    },
    onUpgrade(request, socket, head) {
      if (!admitUpgrade(guard, request, socket)) return;
      const members = targetsOf(request, true);
      if (members.length === 0) {
        refuseUpgrade(refusals, request, socket).catch(onDefect);
        return;
      }
      const pipe = forwardUpgrade(request, socket, head, members, tls, deps);
      webSockets.add(pipe);
      socket.once('close', () => webSockets.delete(pipe));
    },
    onHttp2: (socket) => http2.accept(socket),
    drain() {
      for (const pipe of webSockets) pipe.drain();
      http2.drain();
    },
    close() {
      for (const pipe of webSockets) pipe.close();
      http2.close();
    },
  };
}

function refusalsOf({ targets, outage, tls, verify, lookup, connect }: ForwardingBackendDeps): RefusalDeps {
  const redirects = new RedirectTargets(tls, { verify, lookup, connect });
  return {
    outage: () => outage?.() ?? null,
    redirectTarget: () => redirects.choose(targets().map(({ origin }) => origin)),
    refusal() {
      const redirect = targets()[0]?.origin ?? null;
      return { text: directionsTo(redirect), redirect };
    },
  };
}

/** Pools of verified HTTP/1.1 connections. Node's global pool would also offer connections that nobody has verified. */
import { Agent } from 'node:http';
import type { DialTls } from '../tls/tls-certificates.js';
import type { ForwardOptions } from './member-socket.js';
import { connectVerified } from './verified-dial.js';

const IDLE_MS = 5000;

const pools = new WeakMap<ForwardOptions, Map<string, { readonly agent: Agent; readonly tls: DialTls | undefined }>>();

/** The same arguments share a pool. The agent adds TLS itself, so it is used with `node:http` for both schemes. */
export function agentFor(target: URL, tls: DialTls | undefined, options: ForwardOptions): Agent {
  const byOrigin = pools.get(options);
  const known = byOrigin?.get(target.origin);
  if (known !== undefined && known.tls === tls) return known.agent;
  const agent = Object.assign(new Agent({ keepAlive: true, timeout: IDLE_MS }), {
    createConnection: (_: unknown, done: Parameters<typeof connectVerified>[3]) =>
      connectVerified(target, tls, options, done),
  });
  pools.set(options, (byOrigin ?? new Map()).set(target.origin, { agent, tls }));
  return agent;
}

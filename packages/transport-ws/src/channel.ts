/** A connection after its handshake: both sides know each other's identity and use the same version. */
import type { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import type { Environment } from './environment.js';
import type { Greeting } from './handshake-codec.js';
import { type PeerHello, type Refusal, UNKNOWN_LIFE } from './identity.js';
import { PROTOCOL_MAX, PROTOCOL_MIN, type RefusalReason, type StreamKind } from './protocol.js';

export interface Channel {
  readonly ws: WebSocket;
  readonly socket: Duplex;
  readonly hello: PeerHello;
}

export interface Rejection {
  readonly reason: RefusalReason;
  readonly configIndex: number;
}

export function ownGreeting(env: Environment, to: number, stream: StreamKind, protocol: number | null): Greeting {
  return {
    protocolMin: protocol ?? PROTOCOL_MIN,
    protocolMax: protocol ?? PROTOCOL_MAX,
    stream,
    clusterId: env.identity.clusterId,
    from: env.identity.memberId,
    to,
    bootCount: env.identity.bootCount,
    directoryId: env.identity.directoryId,
    life: env.identity.life ?? UNKNOWN_LIFE,
    configIndex: env.configIndex(),
    founding: env.founding(),
  };
}

export function helloOf(greeting: Greeting, protocol: number, dialledBy: 'peer' | 'us'): PeerHello {
  return {
    memberId: greeting.from,
    directoryId: greeting.directoryId,
    bootCount: greeting.bootCount,
    life: greeting.life,
    configIndex: greeting.configIndex,
    founding: greeting.founding,
    stream: greeting.stream,
    protocol,
    dialledBy,
  };
}

/**
 * Why a hello is refused; null if it is accepted. The transport checks cluster, addressee and version; the owner checks
 * the rest.
 */
export function objectionTo(env: Environment, greeting: Greeting, hello: PeerHello): Rejection | null {
  if (greeting.clusterId !== env.identity.clusterId) return { reason: 'wrong-cluster', configIndex: 0 };
  if (greeting.from === env.identity.memberId) return { reason: 'wrong-member', configIndex: 0 };
  if (greeting.to !== env.identity.memberId) return objectionToMisled(env, hello);
  if (hello.protocol === 0) return { reason: 'protocol-range', configIndex: 0 };
  // Checked before `admit`: what `admit` learns from a copy of the data directory must not affect the original.
  const duplicate = env.duplicate(hello);
  if (duplicate !== 'none') return { reason: duplicate === 'alive' ? 'directory-in-use' : 'duplicate', configIndex: 0 };
  const verdict = env.admit(hello);
  return verdict.ok ? null : { reason: verdict.reason, configIndex: verdict.configIndex ?? 0 };
}

/**
 * Refuses a hello that is addressed to another member id. The caller may have been removed while it was down, and know
 * only a former id of this machine. It could learn of its removal nowhere else, so it gets `removed` here.
 */
function objectionToMisled(env: Environment, hello: PeerHello): Rejection {
  const verdict = env.admit(hello);
  const isRemoved = !verdict.ok && verdict.reason === 'removed';
  return isRemoved
    ? { reason: 'removed', configIndex: verdict.configIndex ?? 0 }
    : { reason: 'wrong-member', configIndex: 0 };
}

/** `protocolMax` is from the peer's last message. */
export function refusalOf(
  peer: number,
  by: Refusal['by'],
  { reason, configIndex }: Rejection,
  protocolMax: number,
): Refusal {
  return { peer, reason, by, configIndex, ...(reason === 'protocol-range' && { protocolMax }) };
}

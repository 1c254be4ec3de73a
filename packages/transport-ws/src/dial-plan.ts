/**
 * Decides who dials, when, and which of two simultaneous streams survives. Pure.
 *
 * The member with the lower id decides for a pair. While its own hello is unanswered, it refuses the other's; otherwise
 * it accepts, and gives up its own attempt. The member with the higher id always accepts. So at most one handshake for
 * each pair and lane is confirmed, and no frame is sent on a stream that the other side is about to drop.
 */
import type { DisconnectCause } from '@understudy/raft-node';
import type { RefusalReason } from './protocol.js';

/** The state of this member's own dial. */
export type AttemptStage = 'none' | 'connecting' | 'hello-sent';

export function answerToHello(ownId: number, peerId: number, own: AttemptStage): 'accept' | 'duplicate' {
  return ownId < peerId && own === 'hello-sent' ? 'duplicate' : 'accept';
}

/**
 * The wait before dialling: none, a moment for the lower id to dial first, the backoff, the slow retry, or for ever.
 */
export type DialPace = 'now' | 'stagger' | 'backoff' | 'slow' | 'never';

export function paceOnStart(ownId: number, peerId: number): DialPace {
  return ownId < peerId ? 'now' : 'stagger';
}

/**
 * After the peer closed a stream, both sides dial at once: if that fails too, the process is dead and not only the link
 * unreliable. After a stream that ended right after it opened, they wait, so that two members do not dial without end.
 */
export function paceOnLoss(cause: DisconnectCause, livedMs: number, minLifeMs: number): DialPace {
  return cause === 'closed-by-peer' && livedMs >= minLifeMs ? 'now' : 'backoff';
}

export function paceOnRefusal(reason: RefusalReason): DialPace {
  if (reason === 'removed') return 'never';
  return reason === 'duplicate' ? 'backoff' : 'slow';
}

/** A member that starts answers with an HTTP status for about this many dials. */
const STARTING_DIALS = 10;

/** A process that keeps answering with an HTTP status is not the member, and each dial costs both sides a TLS handshake. */
export function paceOnFailure(httpAnswersInARow: number): DialPace {
  return httpAnswersInARow > STARTING_DIALS ? 'slow' : 'backoff';
}

/** With backoff, this many dials take longer than a restart of the peer. */
const RESTARTING_DIALS = 40;

/**
 * A peer whose port has refused so many dials in a row is down, and will dial when it starts. It is still dialled slowly,
 * on the control lane: a firewall refuses too, and the peer may not know this member.
 */
export function isDown(refusedInARow: number): boolean {
  return refusedInARow > RESTARTING_DIALS;
}

/** Refusals by a process other than the dialled member: another URL may still lead to the member. */
export function triesNextUrl(reason: RefusalReason): boolean {
  return reason === 'wrong-member' || reason === 'wrong-cluster';
}

/**
 * Whether a failed dial proves that no process listens: the machine itself refused the connection. All other errors,
 * also a missing route, may come from the network.
 */
export function saysGone(error: unknown): boolean {
  if (error instanceof AggregateError && error.errors.length > 0) return error.errors.every(saysGone);
  return typeof error === 'object' && error !== null && 'code' in error && error.code === 'ECONNREFUSED';
}

// Chooses the endpoint for the next call. Pure: it gets a snapshot of what is known of each endpoint and returns an
// index. Learners and standbys get no traffic; the leader is preferred if the caller asks for it, since it saves a hop;
// all others take turns.

/** The known role of an endpoint. `unknown` counts as a voter until its status arrives. `foreign`: of another cluster. */
export type EndpointRole = 'unknown' | 'voter' | 'leader' | 'learner' | 'standby' | 'foreign';

/** The state of an endpoint, as far as the balancer needs it. */
export interface Candidate {
  readonly role: EndpointRole;
  /** A connection is open. */
  readonly open: boolean;
  /** A connection is being made. */
  readonly dialling: boolean;
  /** Not dialled before this time, since it failed or reported that it takes no traffic. Ignored while `open`. */
  readonly retryAtMs: number;
}

export interface PickRequest {
  readonly preferLeader: boolean;
  /** The endpoint that just failed this call; chosen again only if there is no other. -1 for none. */
  readonly avoid: number;
  /** Any non-negative integer that grows; it selects whose turn it is. */
  readonly turn: number;
  readonly nowMs: number;
}

export type Pick =
  | { readonly action: 'send'; readonly index: number }
  | { readonly action: 'dial'; readonly index: number }
  /** `untilMs` is when a dial may be tried again; undefined if only a pending dial can help. */
  | { readonly action: 'wait'; readonly untilMs: number | undefined };

/** True if an endpoint may take a call that names no endpoint. */
export function takesTraffic(role: EndpointRole): boolean {
  return role !== 'learner' && role !== 'standby' && role !== 'foreign';
}

/**
 * Uses an open connection if there is one; otherwise dials the next endpoint in turn. An endpoint that takes no traffic
 * is dialled again after `retryAtMs`, since learners are promoted and standbys activated.
 */
export function pickEndpoint(candidates: readonly Candidate[], request: PickRequest): Pick {
  const count = candidates.length;
  let open = -1;
  let dial = -1;
  let untilMs: number | undefined;
  for (let i = 0; i < count; i++) {
    const index = (request.turn + i) % count;
    const candidate = candidates[index] as Candidate;
    if (candidate.open) {
      if (!takesTraffic(candidate.role)) continue;
      if (request.preferLeader && candidate.role === 'leader' && index !== request.avoid)
        return { action: 'send', index };
      if (open === -1 || open === request.avoid) open = index;
    } else if (!candidate.dialling) {
      if (candidate.retryAtMs > request.nowMs) untilMs = Math.min(untilMs ?? Infinity, candidate.retryAtMs);
      else if (dial === -1 || dial === request.avoid) dial = index;
    }
  }
  // The endpoint that just failed is chosen last, even after a dial to any other.
  if (open !== -1 && (open !== request.avoid || dial === -1 || dial === request.avoid)) {
    return { action: 'send', index: open };
  }
  if (dial !== -1) return { action: 'dial', index: dial };
  return { action: 'wait', untilMs };
}

// Decides whether etcd has stopped, from rounds of probes and from what the operator has said. Pure.
// A fenced etcd still renews leases, so a holder that stayed there would keep a lock that the target gives to another.
// A refused connection alone proves nothing: a tunnel may have closed, or a supervisor may be about to restart the member.
import { formatDuration } from '../go-duration.js';

export type Probe =
  /** `answering`: as etcd. `listening`: a peer port accepts connections. `down`: refused, or another server is there. */
  { readonly is: 'answering' | 'listening' | 'down' } | { readonly is: 'unknown'; readonly why: string };

/** What was seen of a member while etcd was running. */
export interface SeenMember {
  readonly name: string;
  /** Those of its own URLs at which this machine has reached it. */
  readonly clientUrls: readonly string[];
  readonly peerUrls: readonly string[];
  /** It has answered this run of ctl, at any address. */
  readonly hasAnswered: boolean;
}

export interface StopRules {
  /** Members that the operator has declared stopped. */
  readonly assumedStopped: readonly string[];
  /** How long etcd must stay down if the operator confirms nothing. */
  readonly downForMs: number;
}

/** After a confirmation, probes have this long to contradict it. */
const VETO_MS = 1000;
/** A stop command may return while etcd is shutting down. A later answer shows that the confirmation was wrong. */
const SHUTDOWN_MS = 2000;
/** After a longer gap between two rounds, nothing is known about the time between them. */
const MAX_GAP_MS = 5000;

export const CONFIRM = 'once every member is stopped, run "ctl migrate cutover --etcd-stopped"';

export class StopEvidence {
  readonly #members: readonly SeenMember[];
  readonly #rules: StopRules;
  #confirmedAtMs: number | null = null;
  #observedAtMs = Number.NEGATIVE_INFINITY;
  /** The first of the consecutive rounds without an obstacle. */
  #clearSinceMs: number | null = null;

  constructor(members: readonly SeenMember[], rules: StopRules) {
    this.#members = members;
    this.#rules = rules;
  }

  /** The operator says that every member has stopped. */
  confirm(nowMs: number): void {
    this.#confirmedAtMs = nowMs;
    this.#clearSinceMs = null;
  }

  /** Takes a round of probes by URL, made since `beganMs`. Returns why the target must stay closed; nothing if it may open. */
  observe(probes: ReadonlyMap<string, Probe>, nowMs: number, beganMs: number): string[] {
    const answers = [...probes].flatMap(([url, { is }]) => (is === 'answering' ? `${url} answers` : []));
    if (answers.length > 0 && beganMs > (this.#confirmedAtMs ?? beganMs) + SHUTDOWN_MS) this.#confirmedAtMs = null;
    const obstacles = answers.length > 0 ? answers : this.#doubts(probes);
    if (obstacles.length > 0 || nowMs - this.#observedAtMs > MAX_GAP_MS) this.#clearSinceMs = null;
    this.#observedAtMs = nowMs;
    if (obstacles.length > 0) return obstacles;
    this.#clearSinceMs ??= nowMs;
    const { downForMs } = this.#rules;
    const neededMs = this.#isConfirmed ? Math.min(VETO_MS, downForMs) : downForMs;
    if (beganMs - this.#clearSinceMs >= neededMs) return [];
    return [`it is down, and must stay down for ${formatDuration(neededMs)}, in case a supervisor restarts it`];
  }

  /** To declare a member stopped while it still answered was a plan, not a confirmation. */
  get #isConfirmed(): boolean {
    const isDeclared = ({ name, hasAnswered }: SeenMember) => !hasAnswered && this.#rules.assumedStopped.includes(name);
    return this.#confirmedAtMs !== null || this.#members.every(isDeclared);
  }

  #doubts(probes: ReadonlyMap<string, Probe>): string[] {
    const doubts = this.#members.flatMap((member) => {
      const { name } = member;
      const why = this.#rules.assumedStopped.includes(name) ? null : this.#doubt(member, probes);
      return why === null ? [] : `${name} may still run (${why}); if it does not, add --assume-stopped=${name}`;
    });
    return doubts.length === 0 || this.#isConfirmed ? doubts : [...doubts, `or ${CONFIRM}`];
  }

  #doubt(member: SeenMember, probes: ReadonlyMap<string, Probe>): string | null {
    const listening = member.peerUrls.find((url) => probes.get(url)?.is === 'listening');
    if (listening !== undefined) return `${listening} accepts connections`;
    if (this.#isConfirmed) return null;
    for (const url of [...member.clientUrls, ...member.peerUrls]) {
      const probe = probes.get(url);
      if (probe?.is !== 'down') return `${url}: ${probe?.is === 'unknown' ? probe.why : 'not probed'}`;
    }
    return whyUnobservable(member);
  }
}

/** Why probes cannot show that the member has stopped; null if they can. */
export function whyUnobservable({ clientUrls, peerUrls }: SeenMember): string | null {
  if (clientUrls.length > 0 && peerUrls.length > 0) return null;
  const kind = clientUrls.length === 0 ? 'client' : 'peer';
  return `this machine has not reached its own ${kind} address, and a tunnel or load balancer can fail while etcd runs`;
}

/**
 * Chooses the address of a machine whose flags give none. The network may come after the server, so what is missing now
 * does not show that the machine has moved. Nor does a default route show that an interface leads to the cluster. Pure.
 */

/** How long a missing address or name counts as late, and not as gone. */
export const LATE_NETWORK_MS = 60_000;

/** The evidence that an address leads to one of the peers, from the weakest to the strongest. */
export const Reach = { unknown: 0, answered: 1, sameSubnet: 2 } as const;

export interface Candidate {
  /** As it is written in URLs. */
  readonly host: string;
  readonly reach: (typeof Reach)[keyof typeof Reach];
}

/** Where the data directory last ran. It is never a wildcard or loopback. */
interface StoredAddress extends Candidate {
  readonly isHere: boolean;
  /** It ran elsewhere before that. */
  readonly hasMoved: boolean;
}

export interface AddressFacts {
  /**
   * - `folder`: the peers are the `machines` of a cluster folder.
   * - `join`: they are those of `--join`. A container may get a new address at each start.
   * - `any-route`: the peers need not exist yet, or the address serves only clients.
   */
  readonly rule: 'folder' | 'join' | 'any-route';
  /** The hosts through which this machine finds its cluster. */
  readonly peers: readonly string[];
  /** The entries of `machines` that do not resolve. Each may be this machine's. */
  readonly unresolved: readonly string[];
  readonly stored: StoredAddress | undefined;
  /** The address from which the system sends to the peers. */
  readonly route: Candidate | undefined;
}

export type AddressChoice = { readonly host: string } | { readonly waitsFor: string };

const LIMIT = `${LATE_NETWORK_MS / 1000} seconds`;
const GIVE_URL = 'give --initial-advertise-peer-urls';

/** `isOverdue`: the machine has waited for `LATE_NETWORK_MS`. */
export function chooseAddress(facts: AddressFacts, isOverdue: boolean): AddressChoice {
  const { rule, peers, unresolved, stored, route } = facts;
  if (stored?.isHere) return keepOrRepair(stored, facts, isOverdue);
  const isProven = route !== undefined && route.reach > Reach.unknown;
  if (rule !== 'folder') {
    if (route && (isProven || isOverdue || rule === 'any-route')) return route;
    if (!route)
      return { waitsFor: `this machine has no route to ${peers.join(', ') || 'its peers'}, or finds no such host` };
    return {
      waitsFor: `none of ${peers.join(', ')} answers at this machine's address ${route.host}, which it takes after ${LIMIT}`,
    };
  }
  if (stored && unresolved.includes(stored.host)) {
    return {
      waitsFor: `this machine's name ${stored.host} does not resolve. If the name is gone, correct "machines", and restart this server`,
    };
  }
  if (stored && !(isProven && isOverdue)) {
    return {
      waitsFor: `this machine last ran at ${stored.host}, which does not lead here now. After ${LIMIT}, it takes any address from which it reaches one of ${peers.join(', ')}. To move it at once, list it in "machines" or ${GIVE_URL}, and restart this server`,
    };
  }
  if (!isProven) {
    return {
      waitsFor: `this machine is not listed, and reaches none of ${peers.join(', ')}. Start them, and check the network and DNS. If they have been replaced, correct "machines" or ${GIVE_URL}, and restart this server`,
    };
  }
  if (unresolved.length === 0 || isOverdue) return route;
  return {
    waitsFor: `"machines" has ${unresolved.join(', ')}, which cannot be resolved, and may be this machine. After ${LIMIT}, it starts as an unlisted one`,
  };
}

/** A start without its network may have stored the address of another interface. */
function keepOrRepair(stored: StoredAddress, { rule, peers, route }: AddressFacts, isOverdue: boolean): AddressChoice {
  if (route && route.reach > stored.reach) return route;
  if (stored.reach > Reach.unknown || !stored.hasMoved || isOverdue || rule === 'any-route') return stored;
  return {
    waitsFor: `this machine has moved to ${stored.host}, from which it reaches none of ${peers.join(', ')}. After ${LIMIT}, it starts there`,
  };
}

/**
 * The bootstrap list and the data directories that a member has recorded, and checks for conflicts with a peer's. Pure.
 */

export interface PeerPins {
  /** The ids of the bootstrap list, in its order. Empty until a member that joins has learned them. */
  readonly initial: readonly number[];
  /** By member id, the pin of the directory with which that member was first seen; includes this member. Never changed. */
  readonly directories: Readonly<Record<number, string>>;
}

/** Directory ids are random, so a prefix identifies one. The pins of 32 members then fit into a hello. */
export function pinOf(directoryId: string): string {
  return directoryId.slice(0, 16);
}

/** The pins in a hello. */
export interface AnnouncedPins extends PeerPins {
  /** The voters of the sender's configuration. Only a member that has been accepted itself sends them. */
  readonly voters?: readonly number[];
}

/** Null if the text has no pins. */
export function parsePins(text: string): (AnnouncedPins & { readonly accepted?: unknown }) | null {
  try {
    const pins = JSON.parse(text);
    const isValid =
      [...pins.initial, ...(pins.voters ?? [])].every(Number.isSafeInteger) &&
      Object.values(pins.directories).every((pin) => typeof pin === 'string');
    return isValid ? pins : null;
  } catch {
    return null;
  }
}

/**
 * Whether a member that joins need not wait for all its peers: more than half of the voters have pinned it, and none of
 * them knows its id as a voter, whose votes a new directory would have forgotten. `witnesses` maps the id of each accepted
 * peer that has pinned it to the voters that this peer knows.
 */
export function isVouchedFor(id: number, witnesses: ReadonlyMap<number, readonly number[]>): boolean {
  const configurations = [...witnesses.values()];
  const hasMajority = (voters: readonly number[]): boolean =>
    2 * voters.filter((voter) => witnesses.has(voter)).length > voters.length;
  return configurations.some(hasMajority) && !configurations.some((voters) => voters.includes(id));
}

export function bootstrapsDiffer(own: PeerPins, other: PeerPins): boolean {
  return own.initial.length > 0 && other.initial.length > 0 && own.initial.join() !== other.initial.join();
}

export function directoriesDiffer(own: PeerPins, other: PeerPins, id: number): boolean {
  return id in own.directories && id in other.directories && own.directories[id] !== other.directories[id];
}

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

/** Null if the text has no pins. */
export function parsePins(text: string): (PeerPins & { readonly accepted?: unknown }) | null {
  try {
    const pins = JSON.parse(text);
    const isValid =
      pins.initial.every(Number.isSafeInteger) &&
      Object.values(pins.directories).every((pin) => typeof pin === 'string');
    return isValid ? pins : null;
  } catch {
    return null;
  }
}

export function bootstrapsDiffer(own: PeerPins, other: PeerPins): boolean {
  return own.initial.length > 0 && other.initial.length > 0 && own.initial.join() !== other.initial.join();
}

export function directoriesDiffer(own: PeerPins, other: PeerPins, id: number): boolean {
  return id in own.directories && id in other.directories && own.directories[id] !== other.directories[id];
}

/** The apps on `cluster` and `embedded` whose data the sets have. They run on a release's package, or on this code. */
import type * as ClusterPackage from '@understudy/cluster';
import type { JoinOptions } from '@understudy/embedded';
import { type Addresses, nameOf, PEER_PORT, VOTERS } from './addresses.js';
import type { Keys } from './contents.js';

const SECRET = 'this secret protects only test data';
const QUIET = { debug() {}, info() {}, warn() {}, error() {} };

export const REPLICA_BACKUP_FILE = 'replica.backup';

export interface AppPlace {
  readonly folder: string;
  readonly addresses: Addresses;
}

export interface ExpectedOfReplicas {
  /** The notes, in the order of their commands. */
  readonly notes: readonly string[];
  /** The backup has the first so many. */
  readonly notesInBackup: number;
  /** Absent before version 6, in which a typed command that throws keeps its change. */
  readonly clusterVersion?: number;
}

export interface ExpectedOfEmbedded {
  readonly revision: number;
  readonly keys: Keys;
  readonly settings: object;
  readonly lockToken: number;
}

export function replicaOptions({ folder, addresses }: AppPlace, machine: number) {
  return {
    url: addresses.peerUrl(machine),
    directory: `${folder}/${nameOf(machine)}`,
    peers: VOTERS.map((voter) => addresses.peerUrl(voter)),
    secret: SECRET,
    logger: QUIET,
  };
}

export function joinOptions({ folder, addresses }: AppPlace, machine: number): JoinOptions {
  return {
    host: addresses.host(machine),
    dir: `${folder}/${nameOf(machine)}`,
    peers: VOTERS.map((voter) => `${addresses.host(voter)}:${PEER_PORT}`),
    secret: SECRET,
    logger: QUIET,
  };
}

/** A state whose commands are bytes. */
export class PlainNotes implements ClusterPackage.MemoryState<number> {
  notes: string[] = [];

  apply({ data }: ClusterPackage.LoggedCommand): number {
    return this.notes.push(Buffer.from(data).toString());
  }

  serialize(): Uint8Array {
    return Buffer.from(JSON.stringify(this.notes));
  }

  restore(bytes: Uint8Array): void {
    this.notes = JSON.parse(Buffer.from(bytes).toString());
  }
}

/** The option `version` with which the typed state was last stored. */
export const TYPED_VERSION = 2;

/** A value with every type that a typed state can store. */
export function typedNote(text: string) {
  const { length } = text;
  return {
    text,
    at: new Date(length),
    tags: new Set([length, 'é']),
    big: 2n ** 70n,
    bytes: Uint8Array.of(length),
    none: null,
  };
}

/** `laterFields` are those that a later release of the app has added to the object `limits`. */
export function defineNotes({ defineState }: Pick<typeof ClusterPackage, 'defineState'>, laterFields = {}) {
  const limits: { daily: number; trial?: number } = { daily: 10, trial: 3, ...laterFields };
  return defineState({
    initial: { notes: new Map<string, ReturnType<typeof typedNote>>(), limits, refusals: 0 },
    commands: {
      add: (state, note: ReturnType<typeof typedNote>) => state.notes.set(note.text, note).size,
      endTrial(state) {
        delete state.limits.trial;
      },
      refuse(state) {
        state.refusals += 1;
        throw new Error('this command throws after it has changed the state');
      },
    },
  });
}

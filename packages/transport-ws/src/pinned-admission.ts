/**
 * Admission without a member table. Each member durably pins the directory with which it first sees a peer, and a new
 * directory gets no stream until every peer has pinned it. A majority would not do: empty directories can be one. So
 * once a directory has voted or acknowledged, no other can do so under its id while one of those peers remembers.
 *
 * A member that joins must not wait for the dead voter that it replaces. A majority of accepted voters is enough for it,
 * since they are no empty directories. Accepted members pass their pins on, so those that they miss learn of it later.
 */
import type { RaftLog } from '@understudy/raft-node';
import { TransportError } from './errors.js';
import type { Identity, PeerHello, Refusal, Verdict } from './identity.js';
import {
  type AnnouncedPins,
  bootstrapsDiffer,
  directoriesDiffer,
  isVouchedFor,
  parsePins,
  pinOf,
} from './peer-pins.js';
import { readPinFile, type StoredPins, writePinFile } from './pin-file.js';

const CONFLICTS = {
  wiped: 'knows this member id with another data directory. Remove the id, and join under a new one',
  'wrong-cluster':
    'has another bootstrap list or cluster id. To join its cluster, start on an empty directory without bootstrap',
};

/** With more, a hello might be too long. Members that join then wait for all peers. */
const MAX_ANNOUNCED_VOTERS = 12;

type Conflict = keyof typeof CONFLICTS;

export class PinnedAdmission {
  /** The ids of the other members. */
  peers: readonly number[] = [];
  voters: () => readonly number[] = () => [];
  onFatal: (error: Error) => void = () => {};
  readonly #self: number;
  readonly #file: string;
  /** The peers whose hello had this member's pin. */
  readonly #pinnedBy = new Set<number>();
  /** Those of them that are accepted, each with the voters that it knows. */
  readonly #witnesses = new Map<number, readonly number[]>();
  /** The same pins as in the file. */
  #pins: StoredPins;
  #hasFailed = false;

  /** `initial` is empty for a member that joins. */
  constructor(
    log: Pick<RaftLog, 'lastIndex'> & { readonly identity: Identity },
    file: string,
    initial: readonly number[],
  ) {
    const { memberId, directoryId } = log.identity;
    this.#self = memberId;
    this.#file = file;
    const fresh = { initial, directories: { [memberId]: pinOf(directoryId) }, accepted: initial.length === 1 };
    const stored = readPinFile(file) ?? fresh;
    if (stored.directories[memberId] !== pinOf(directoryId)) throw conflictError(file, 'wiped');
    // As for the node, the bootstrap list counts only while the log is empty.
    this.#pins = log.lastIndex() === 0 ? { ...fresh, directories: stored.directories } : stored;
    if (this.#pins !== stored || stored === fresh) writePinFile(file, this.#pins);
  }

  /**
   * The pins as JSON, for the hello. The pins of former members are left out, so that it does not grow with each
   * replacement.
   */
  get text(): string {
    const { initial, directories, accepted } = this.#pins;
    const voters = this.voters();
    const current = [this.#self, ...this.peers].map((id) => [id, directories[id]]);
    const announces = accepted && voters.length <= MAX_ANNOUNCED_VOTERS;
    return JSON.stringify({ initial, directories: Object.fromEntries(current), ...(announces && { voters }) });
  }

  /** The members that have yet to pin this one. */
  get awaited(): readonly number[] {
    const { accepted, initial } = this.#pins;
    if (accepted || this.#hasFailed) return [];
    if (!initial.includes(this.#self) && isVouchedFor(this.#self, this.#witnesses)) return [];
    const needed = new Set([...this.peers, ...(initial.includes(this.#self) ? initial : [])]);
    return [...needed].filter((id) => id !== this.#self && !this.#pinnedBy.has(id));
  }

  admit({ memberId: peer, directoryId, founding = '' }: PeerHello): Verdict {
    const theirs = parsePins(founding);
    if (theirs === null || bootstrapsDiffer(this.#pins, theirs)) {
      this.#conflict(peer, 'wrong-cluster');
      return { ok: false, reason: 'wrong-cluster' };
    }
    if (directoriesDiffer(this.#pins, theirs, peer)) return { ok: false, reason: 'wiped' };
    if (directoriesDiffer(this.#pins, theirs, this.#self)) {
      this.#conflict(peer, 'wiped');
      return { ok: false, reason: 'busy' };
    }
    if (!this.peers.includes(peer)) return { ok: false, reason: 'unknown-member' };
    try {
      if (!this.#hasFailed) this.#meet(peer, pinOf(directoryId), theirs);
    } catch (error) {
      this.#fail(error as Error);
    }
    return this.#pins.accepted && !this.#hasFailed ? { ok: true } : { ok: false, reason: 'busy' };
  }

  refused({ by, peer, reason }: Refusal): void {
    if (by === 'peer' && (reason === 'wiped' || reason === 'wrong-cluster')) this.#conflict(peer, reason);
  }

  #meet(peer: number, pin: string, theirs: AnnouncedPins): void {
    const { initial, directories, accepted } = this.#pins;
    if (initial.length === 0 && theirs.initial.length > 0) this.#save({ initial: theirs.initial });
    const met = { ...(theirs.voters && theirs.directories), [peer]: pin };
    if (Object.keys(met).some((id) => !(id in directories))) this.#save({ directories: { ...met, ...directories } });
    if (this.#self in theirs.directories) {
      this.#pinnedBy.add(peer);
      if (theirs.voters !== undefined) this.#witnesses.set(peer, theirs.voters);
    }
    if (!accepted && this.awaited.length === 0) this.#save({ accepted: true });
  }

  #save(change: Partial<StoredPins>): void {
    const pins = { ...this.#pins, ...change };
    writePinFile(this.#file, pins);
    this.#pins = pins;
  }

  /** Fails this member, but only if it is not accepted yet and the conflict is with a configured peer. */
  #conflict(peer: number, conflict: Conflict): void {
    if (!this.#pins.accepted && this.peers.includes(peer)) this.#fail(conflictError(`member ${peer}`, conflict));
  }

  #fail(error: Error): void {
    if (this.#hasFailed) return;
    this.#hasFailed = true;
    this.onFatal(error);
  }
}

function conflictError(witness: string, refusal: Conflict): TransportError {
  return new TransportError('refused', `${witness} ${CONFLICTS[refusal]}`, { refusal });
}

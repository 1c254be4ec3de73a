/**
 * The header of every proposal in the log: the proposing member, its process, and a sequence number. By it, the
 * proposer finds the waiting caller when the entry is applied, whichever leader appended it.
 *
 *   version u8 | proposer u56 | run u32 | sequence u48, little endian
 *
 * The number of the run is random: after a restart, entries of the earlier process never match a caller of this one.
 */

export const PROPOSAL_HEADER_BYTES = 18;
const VERSION = 1;
const PROPOSER_AT = 1;
const RUN_AT = 8;
const SEQUENCE_AT = 12;
const SLAB_BYTES = 64 * 1024;

export class ProposalHeader {
  readonly #origin: Uint8Array;
  /** Payloads are cut from it, up to `#slabUsed` so far. */
  #slab = Buffer.alloc(0);
  #slabUsed = 0;

  constructor(
    readonly proposer: number,
    readonly run: number,
  ) {
    const origin = Buffer.alloc(SEQUENCE_AT);
    origin[0] = VERSION;
    origin.writeUInt32LE(proposer % 2 ** 32, PROPOSER_AT);
    origin.writeUIntLE(Math.floor(proposer / 2 ** 32), PROPOSER_AT + 4, 3);
    origin.writeUInt32LE(run, RUN_AT);
    this.#origin = origin;
  }

  /** 1 <= sequence < 2^48. The result never changes, so the log and the sockets use it without a copy. */
  encode(sequence: number, data: Uint8Array, prefix?: Uint8Array): Uint8Array {
    const dataAt = PROPOSAL_HEADER_BYTES + (prefix?.length ?? 0);
    const bytes = this.#allocate(dataAt + data.length);
    bytes.set(this.#origin, 0);
    let rest = sequence;
    for (let i = SEQUENCE_AT; i < PROPOSAL_HEADER_BYTES; i++) {
      bytes[i] = rest % 256;
      rest = Math.floor(rest / 256);
    }
    if (prefix !== undefined) bytes.set(prefix, PROPOSAL_HEADER_BYTES);
    bytes.set(data, dataAt);
    return bytes;
  }

  /** The sequence number of a proposal of this process; 0 for any other. */
  ownSequence(payload: Uint8Array): number {
    const origin = this.#origin;
    for (let i = PROPOSER_AT; i < SEQUENCE_AT; i++) if (payload[i] !== origin[i]) return 0;
    return sequenceOf(payload);
  }

  /**
   * Not from Node's pool. An entry stays in memory while a member lacks it, and would keep a whole block of the pool alive
   * that other requests have filled.
   */
  #allocate(length: number): Uint8Array {
    if (length > SLAB_BYTES / 4) return Buffer.allocUnsafeSlow(length);
    if (this.#slabUsed + length > this.#slab.length) {
      this.#slab = Buffer.allocUnsafeSlow(SLAB_BYTES);
      this.#slabUsed = 0;
    }
    this.#slabUsed += length;
    return this.#slab.subarray(this.#slabUsed - length, this.#slabUsed);
  }
}

/** False for a payload that this version cannot read: the member must stop before it applies it. */
export function isProposal(payload: Uint8Array): boolean {
  return payload.length >= PROPOSAL_HEADER_BYTES && payload[0] === VERSION;
}

/** A copy of the data of a proposal: it shares no memory with the log, or with the frame that it came in. */
export function proposalData(payload: Uint8Array): Uint8Array {
  return proposalView(payload).slice();
}

/** The data of a proposal, never copied. */
export function proposalView(payload: Uint8Array): Uint8Array {
  return new Uint8Array(
    payload.buffer,
    payload.byteOffset + PROPOSAL_HEADER_BYTES,
    payload.length - PROPOSAL_HEADER_BYTES,
  );
}

export function proposerOf(payload: Uint8Array): number {
  return littleEndian(payload, PROPOSER_AT, RUN_AT);
}

export function runOf(payload: Uint8Array): number {
  return littleEndian(payload, RUN_AT, SEQUENCE_AT);
}

export function sequenceOf(payload: Uint8Array): number {
  return littleEndian(payload, SEQUENCE_AT, PROPOSAL_HEADER_BYTES);
}

function littleEndian(bytes: Uint8Array, from: number, to: number): number {
  let value = 0;
  for (let i = to - 1; i >= from; i--) value = value * 256 + (bytes[i] as number);
  return value;
}

/** Reads the batches of a LevelDB log that may be damaged, and resumes at the next intact piece. No content makes it throw. */
import { crc32c } from '../crc32c.js';
import { ByteReader, readU32, unmaskChecksum } from './byte-reader.js';
import { verifyOrCorrect } from './correct-bit.js';
import { BLOCK_BYTES, HEADER_BYTES, RecordPart } from './log-records.js';
import { type SalvagedWrite, WriteType } from './salvaged-write.js';

const LENGTH_AT = 4;
const PART_AT = 6;
/** A batch begins with its first sequence number and its count of writes. */
const COUNT_AT = 8;
const WRITES_AT = 12;

interface Piece {
  /** Null if the piece is damaged. */
  readonly part: number | null;
  readonly bytes: Buffer;
}

export function* batchesOfLog(log: Buffer): Generator<readonly SalvagedWrite[]> {
  const pending: Piece[] = [];
  for (const piece of piecesOf(log)) {
    const { part } = piece;
    if (part === RecordPart.Full || part === RecordPart.First) yield parseBatch(pending.splice(0)).writes;
    pending.push(piece);
    if (part === RecordPart.Full || part === RecordPart.Last) yield parseBatch(pending.splice(0)).writes;
  }
  // A batch that a crash has cut off never took effect.
  const last = parseBatch(pending);
  if (last.isWhole) yield last.writes;
}

function* piecesOf(log: Buffer): Generator<Piece> {
  for (let from = 0; from < log.length; from += BLOCK_BYTES) {
    const block = log.subarray(from, from + BLOCK_BYTES);
    for (let at = 0; at + HEADER_BYTES <= block.length;) {
      const statedEnd = endOfPiece(block, at);
      const isIntact =
        statedEnd <= block.length &&
        verifyOrCorrect(block.subarray(at + PART_AT, statedEnd), unmaskChecksum(readU32(block, at)));
      const end = isIntact ? statedEnd : nextIntactPiece(block, at + HEADER_BYTES);
      yield { part: isIntact ? block.readUInt8(at + PART_AT) : null, bytes: block.subarray(at + HEADER_BYTES, end) };
      at = end;
    }
  }
}

function endOfPiece(block: Buffer, at: number): number {
  return at + HEADER_BYTES + block.readUInt16LE(at + LENGTH_AT);
}

/** The end of the block if there is none. */
function nextIntactPiece(block: Buffer, from: number): number {
  for (let at = from; at + HEADER_BYTES <= block.length; at++) {
    const part = block[at + PART_AT];
    const end = endOfPiece(block, at);
    // The other parts occur only at the beginning of a block.
    if ((part !== RecordPart.Full && part !== RecordPart.First) || end > block.length) continue;
    if (crc32c(block, 0, at + PART_AT, end) === unmaskChecksum(readU32(block, at))) return at;
  }
  return block.length;
}

function parseBatch(pieces: readonly Piece[]): { writes: SalvagedWrite[]; isWhole: boolean } {
  const batch = Buffer.concat(pieces.map(({ bytes }) => bytes));
  const isIntact = pieces.every(({ part }) => part !== null);
  const reader = new ByteReader(batch, WRITES_AT);
  const field = (): Buffer => {
    const length = reader.varint();
    reader.skip(length);
    return batch.subarray(reader.at - length, reader.at);
  };
  const writes: SalvagedWrite[] = [];
  while (!reader.done) {
    const type = reader.varint();
    const key = field().toString('latin1');
    const value = type === WriteType.Put ? field() : null;
    if (reader.overrun || type > WriteType.Put || key === '') break;
    writes.push({ key, value, sequence: batch.readUIntLE(0, 6) + writes.length, isIntact });
  }
  return { writes, isWhole: writes.length === readU32(batch, COUNT_AT) };
}

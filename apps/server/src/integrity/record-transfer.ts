/**
 * Carries the records of a state from one member to another. Peer calls share a connection with heartbeats, so an answer
 * travels in small parts, one at a time, however large a record is.
 */

import { randomId } from '@understudy/cluster/internal/tables';
import {
  IntegrityPeerService,
  RpcError,
  type StateReadRequest,
  StateRecords,
  type StateRecordsPart,
  StatusCode,
} from '@understudy/protocol';
import type { RecordSource } from '@understudy/state-machine';
import type { StoreRecord } from '@understudy/store';
import type { LeaderCalls } from '../dispatch/leader-calls.js';

const { read, nextPart } = IntegrityPeerService.methods;

const PART_BYTES = 128 * 1024;
/** An answer for keys may end after so many bytes: see `RecordSource.get`. */
const ANSWER_BYTES = 1024 * 1024;
/** The most that the encoding adds to a key. */
const KEY_OVERHEAD_BYTES = 4;
/** Beyond this, the transfer that has waited longest is dropped, and its receiver retries. */
const MAX_TRANSFERS = 16;
const CALL_TIMEOUT_MS = 10_000;

/** `sourceOf` gets the name of a state that is set aside, or an empty one for the state in use. */
export function serveRecords(
  calls: Pick<LeaderCalls, 'serve'>,
  sourceOf: (setAside: string) => Promise<RecordSource>,
): void {
  const unsent = new Map<number, Uint8Array>();
  const firstPartOf = (bytes: Uint8Array): StateRecordsPart => {
    if (bytes.length <= PART_BYTES) return { data: bytes, transfer: 0 };
    const [oldest = 0] = unsent.keys();
    if (unsent.size >= MAX_TRANSFERS) unsent.delete(oldest);
    // The number is random, so that a transfer never continues with the bytes of a later run.
    const transfer = randomId();
    unsent.set(transfer, bytes.subarray(PART_BYTES));
    return { data: bytes.subarray(0, PART_BYTES), transfer };
  };
  calls.serve(read, async ({ setAside, keys, scanFrom }) => {
    const source = await sourceOf(setAside);
    const records = await (scanFrom === undefined ? source.get(keys) : source.scan(scanFrom));
    return firstPartOf(StateRecords.encode({ records: [...records] }));
  });
  calls.serve(nextPart, async ({ transfer }) => {
    const rest = unsent.get(transfer);
    if (rest === undefined) throw new RpcError(StatusCode.ABORTED, 'understudy: the transfer of records was dropped');
    unsent.delete(transfer);
    return firstPartOf(rest);
  });
}

/** One state of another member. States are never mixed, since each has its own applied index. */
export function remoteRecords(calls: Pick<LeaderCalls, 'ask'>, peer: number, setAside: string): RecordSource {
  const fetch = async (request: Omit<StateReadRequest, 'setAside'>): Promise<readonly StoreRecord[]> => {
    let part = await calls.ask(peer, read, { ...request, setAside }, CALL_TIMEOUT_MS);
    const parts = [part.data];
    while (part.transfer !== 0) {
      part = await calls.ask(peer, nextPart, { transfer: part.transfer }, CALL_TIMEOUT_MS);
      parts.push(part.data);
    }
    return StateRecords.decode(Buffer.concat(parts)).records;
  };
  return {
    scan: (scanFrom) => fetch({ keys: [], scanFrom }),
    async get(wanted) {
      const found: StoreRecord[] = [];
      let bytes = 0;
      for (const keys of inParts(wanted)) {
        for (const record of await fetch({ keys })) {
          found.push(record);
          bytes += record.key.length + record.value.length;
        }
        if (bytes >= ANSWER_BYTES) break;
      }
      return found;
    },
  };
}

function* inParts(keys: readonly Uint8Array[]): Generator<Uint8Array[]> {
  let [from, bytes] = [0, 0];
  for (const [at, key] of keys.entries()) {
    bytes += key.length + KEY_OVERHEAD_BYTES;
    if (bytes < PART_BYTES && at < keys.length - 1) continue;
    yield keys.slice(from, at + 1);
    [from, bytes] = [at + 1, 0];
  }
}

/** The requests of the key-value API that operations and reads stand for. */
import { CompareResult, CompareTarget, SortOrder, SortTarget } from '@understudy/mvcc';
import type { Operation } from './operation.js';

const NO_BYTES = new Uint8Array(0);
export const bytesOf = (text: string): Uint8Array => Buffer.from(text, 'latin1');

export function putOf(key: string, value: string, lease: number) {
  return {
    key: bytesOf(key),
    value: bytesOf(value),
    lease: BigInt(lease),
    prevKv: false,
    ignoreValue: false,
    ignoreLease: false,
  };
}

export function rangeOf(key: string, end: string, revision: number) {
  return {
    key: bytesOf(key),
    rangeEnd: bytesOf(end),
    limit: 0,
    revision,
    sortOrder: SortOrder.none,
    sortTarget: SortTarget.key,
    serializable: true,
    keysOnly: false,
    countOnly: false,
    minModRevision: 0,
    maxModRevision: 0,
    minCreateRevision: 0,
    maxCreateRevision: 0,
  };
}

export function swapOf({ also, key, mod, value }: Extract<Operation, { kind: 'swap' }>) {
  return {
    compare: [
      {
        result: CompareResult.equal,
        target: CompareTarget.mod,
        key: bytesOf(key),
        rangeEnd: NO_BYTES,
        modRevision: mod,
      },
    ],
    success: [{ requestPut: putOf(key, value, 0) }, { requestPut: putOf(also, value, 0) }],
    failure: [{ requestRange: rangeOf(key, '', 0) }],
  };
}

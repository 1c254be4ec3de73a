// Decides which calls go to readers.
import {
  isReadOnlyTxn,
  KVService,
  type MethodDescriptor,
  type RangeRequest,
  type TxnRequest,
} from '@understudy/protocol';
import type { ReadKind } from '../connections/endpoint-state.js';
import type { ReadersMode } from '../contracts/client-options.js';

const { range, txn } = KVService.methods;

/** Undefined for a call that goes to voters. */
export function readKind(mode: ReadersMode, { path }: MethodDescriptor, request: object): ReadKind | undefined {
  if (mode === 'none') return undefined;
  if (path === range.path && (request as RangeRequest).serializable) return 'serializable';
  if (mode !== 'all') return undefined;
  if (path === range.path) return 'linearizable';
  return path === txn.path && isReadOnlyTxn(request as TxnRequest) ? 'txn' : undefined;
}

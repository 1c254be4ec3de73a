/**
 * Translates the operations of the reference to calls of a server, and the commands in its log back. The bytes of each
 * request end with the number of its operation, in a field that the server does not know and stores with the rest.
 * A learner that forwards a request encodes it again, without that field.
 */
import { KVService, LeaseService, type MethodDescriptor } from '@understudy/protocol';
import type { Command } from '@understudy/raft-node';
import { commands, decodeEntry } from '@understudy/state-machine';
import type { Operation } from '../state/operation.js';
import { bytesOf, putOf, swapOf } from '../state/requests.js';

/** The tag of field 15, with four bytes. */
const NUMBER_TAG = 0x7d;
const NUMBER_BYTES = 4;

interface Rpc {
  readonly method: MethodDescriptor;
  readonly request: object;
}

export class Operations {
  private last = 0;
  /** By the bytes that the log may have of them. */
  private readonly sent = new Map<string, Operation>();

  newOp(): number {
    return ++this.last;
  }

  toCall(operation: Operation): Rpc & { readonly raw: Uint8Array } {
    const { method, request } = rpcOf(operation);
    const number = Buffer.alloc(1 + NUMBER_BYTES, NUMBER_TAG);
    number.writeUInt32LE(operation.op, 1);
    const bare = method.input.encode(request);
    const raw = Buffer.concat([bare, number]);
    for (const bytes of isUnique(operation) ? [raw, bare] : [raw]) this.sent.set(textOf(bytes), operation);
    return { method, request: method.input.decode(raw), raw };
  }

  /** Null for a command that changes neither keys nor leases. A leader's own commands are numbered below 0. */
  fromCommand({ data, index }: Command<unknown>): Operation | null {
    const { command, request } = decodeEntry(data);
    if (command.kind === commands.compactByPolicy.kind) {
      return { kind: 'compact', op: -index, revision: commands.compactByPolicy.codec.decode(request).revision };
    }
    if (command.kind === commands.expireLease.kind) {
      const { lease, term } = commands.expireLease.codec.decode(request);
      return { kind: 'expire', op: -index, lease: Number(lease), term };
    }
    if (command.permission === null) return null;
    const operation = this.sent.get(textOf(request));
    if (operation === undefined) throw new Error(`no client has sent the command at ${index}`);
    return operation;
  }
}

/** Its value or its lease has its number, so it is recognised also after it was forwarded. */
export function isUnique({ kind }: Operation): boolean {
  return kind === 'put' || kind === 'swap' || kind === 'grant';
}

function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('latin1');
}

/** `OperationResult.detail`, from the result of a command or from the answer to a call. */
export function detailOf(result: object): number {
  if ('succeeded' in result) return Number(result.succeeded);
  return 'prevKvs' in result && 'deleted' in result ? Number(result.deleted) : 0;
}

function rpcOf(operation: Operation): Rpc {
  const kv = KVService.methods;
  switch (operation.kind) {
    case 'put':
      return { method: kv.put, request: putOf(operation.key, operation.value, operation.lease) };
    case 'delete':
      return {
        method: kv.deleteRange,
        request: { key: bytesOf(operation.key), rangeEnd: bytesOf(operation.end), prevKv: false },
      };
    case 'swap':
      return { method: kv.txn, request: swapOf(operation) };
    case 'compact':
      return { method: kv.compact, request: { revision: operation.revision, physical: false } };
    case 'grant':
      return { method: LeaseService.methods.leaseGrant, request: { id: BigInt(operation.lease), ttl: operation.ttl } };
    case 'revoke':
      return { method: LeaseService.methods.leaseRevoke, request: { id: BigInt(operation.lease) } };
    case 'expire':
      throw new Error('only a leader proposes an expiry');
  }
}

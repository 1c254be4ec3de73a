/**
 * The type of a replicated command: its encoding, who may propose it, how much space it needs, and how it is applied.
 * `table.ts` lists all commands.
 */
import type { Allowance, AuthReason, Caller, LongChange, Mvcc } from '@understudy/mvcc';
import type { MethodPermission } from '@understudy/protocol';
import type { Deletion } from '../records/deletion-record.js';
import type { TokenGrant } from '../records/token-grant.js';
import type { Tables } from '../tables/tables.js';
import type { ApplyCounts } from './apply-counts.js';

export interface Command<Request extends object = object, Result extends object = object> {
  /** The byte in the log. It is never reused, even if the command is removed. */
  readonly kind: number;
  /** The version of the cluster from which it may be proposed. Every row of the table has one; default 1. */
  readonly since?: number;
  readonly codec: Codec<Request>;
  /**
   * The permission that a client needs, checked when the request arrives and again when it is applied. Null if only
   * members propose the command.
   */
  readonly permission: MethodPermission | ((request: Request) => MethodPermission) | null;
  /** Bytes that it adds to the state. 'exempt': it is applied despite alarms. */
  readonly needsSpace: number | 'exempt' | ((request: Request) => number);
  /** The member that proposes the command keeps the request and applies it without decoding it again. */
  readonly reusesRequest?: boolean;
  /**
   * Every member must reach the same state, so that depends only on the first three arguments. `allowance` limits what is
   * read for the result. Long changes are made in steps.
   */
  apply(
    request: Request,
    state: AppliedState,
    entry: EntryPosition,
    allowance?: Allowance,
  ): Result | LongChange<Result>;
  /**
   * Called when the command is applied or refused, to count it and to notify listeners. Must not change replicated
   * state.
   */
  observe?(result: Result | Refusal, observers: Observers, request: Request, caller: Caller | null): void;
}

/** The `local` of a proposal whose result may take only so much memory. */
export class LimitedRequest {
  constructor(
    readonly request: object,
    readonly allowance: Allowance,
  ) {}
}

type Row<Request extends object, Result extends object> = Command<Request, Result> & { readonly since: number };

export interface Codec<Value> {
  encode(value: Value): Uint8Array;
  decode(bytes: Uint8Array): Value;
}

/** A valid request that is refused when it is applied, because of permissions, alarms, a migration or a restore. */
export interface Refusal {
  readonly ok: false;
  readonly reason: AuthReason | 'no-space' | 'corrupt' | 'migrating' | 'revision-pending';
}

/** The state that commands are applied to. */
export interface AppliedState extends Tables {
  readonly mvcc: Mvcc;
}

export interface EntryPosition {
  readonly index: number;
  readonly term: number;
}

export interface Observers {
  readonly counts: ApplyCounts;
  readonly listener: ApplyListener;
}

export interface ApplyListener {
  /** The table may have changed. */
  changed(table: keyof Tables): void;
  /** A user has authenticated. */
  granted(token: TokenGrant): void;
  /** A request has deleted many keys. */
  deleted(deletion: Deletion): void;
}

/**
 * A command that only members propose and that changes one table. Listeners are called even if it was refused, since a
 * full register may have been written partly.
 */
export const tableCommand =
  (table: keyof Tables) =>
  <Request extends object, Result extends object>(
    row: Pick<Row<Request, Result>, 'kind' | 'since' | 'codec' | 'apply'>,
  ): Command<Request, Result> => ({
    ...row,
    permission: null,
    needsSpace: 'exempt',
    observe: (_result, { listener }) => listener.changed(table),
  });

/** Checks the types of a row. */
export function command<Request extends object, Result extends object>(
  row: Row<Request, Result>,
): Command<Request, Result> {
  return row;
}

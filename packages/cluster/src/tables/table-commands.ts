/** The replicated commands that change the tables. Each result depends only on the request and the tables. */

import { NEWEST_CLUSTER_VERSION } from '../records/cluster-version.js';
import {
  ladderCodec,
  type RaiseVersion,
  type SetDrain,
  type SetLeave,
  type SetPolicy,
  type SetSilences,
} from '../records/ladder-requests.js';
import { decodeMemberRecord, encodeMemberRecord, newerIncarnation } from '../records/member-record.js';
import {
  type ForgetStandbys,
  type RegisterStandbys,
  type ReleaseStandby,
  type ReserveStandby,
  standbyCodec,
} from '../records/standby-record.js';
import type { LadderOutcome } from './automation-table.js';
import type { ClusterTables } from './conf-changes.js';
import { NAMED_HISTORY_SINCE } from './standby-changes.js';
import type { StandbyOutcome } from './standby-table.js';

export interface TableCommand<Request = object, Outcome = object> {
  /** The byte in the log. It is never reused. */
  readonly kind: number;
  readonly table: keyof ClusterTables;
  readonly codec: { encode(request: Request): Uint8Array; decode(bytes: Uint8Array): Request };
  apply(request: Request, tables: ClusterTables, entry: { readonly term: number }): Outcome;
}

export type PublishOutcome =
  { readonly ok: true } | { readonly ok: false; readonly reason: 'unknown-member' | 'other-directory' };

const command = <Request, Outcome>(row: TableCommand<Request, Outcome>) => row;

export const tableCommands = {
  publishMember: command({
    kind: 7,
    table: 'members',
    codec: { encode: encodeMemberRecord, decode: decodeMemberRecord },
    apply: (record, { members }): PublishOutcome => {
      const known = members.get(record.id);
      if (known === undefined) return { ok: false, reason: 'unknown-member' };
      const { name, clientUrls, directoryId, zone, protocol } = record;
      if (known.directoryId !== '' && known.directoryId !== directoryId)
        return { ok: false, reason: 'other-directory' };
      const life = newerIncarnation(known.life, record.life);
      members.put({ ...known, name, clientUrls, directoryId, life, zone, protocol });
      return { ok: true };
    },
  }),
  setPolicy: command({
    kind: 20,
    table: 'ladder',
    codec: ladderCodec<SetPolicy>(),
    apply: (request, { ladder }): LadderOutcome => ladder.setPolicy(request),
  }),
  setDrain: command({
    kind: 21,
    table: 'ladder',
    codec: ladderCodec<SetDrain>(),
    apply: (request, { ladder, members }) => ladder.setDrain(request, members),
  }),
  setSilences: command({
    kind: 22,
    table: 'ladder',
    codec: ladderCodec<SetSilences>(),
    apply: (request, { ladder, members }, { term }) => ladder.setSilences(request, term, members),
  }),
  setLeave: command({
    kind: 62,
    table: 'ladder',
    codec: ladderCodec<SetLeave>(),
    apply: (request, { ladder, members }) => ladder.setLeave(request, members),
  }),
  // It is never refused: a member of an earlier release stops at the entry whatever its result.
  raiseVersion: command({
    kind: 50,
    table: 'ladder',
    codec: ladderCodec<RaiseVersion>(),
    apply: ({ version }, { ladder }): LadderOutcome => {
      if (version > NEWEST_CLUSTER_VERSION)
        throw new Error(
          `the cluster has raised its version to ${version}; this release supports ${NEWEST_CLUSTER_VERSION}`,
        );
      ladder.raiseVersion(version);
      return { ok: true };
    },
  }),
  registerStandbys: command({
    kind: 30,
    table: 'standbys',
    codec: standbyCodec<RegisterStandbys>(),
    apply: (request, { standbys, members, ladder }) => {
      if (ladder.version >= NAMED_HISTORY_SINCE)
        for (const report of request.standbys) standbys.clearForeignHistory(report);
      return standbys.register(request, members);
    },
  }),
  forgetStandbys: command({
    kind: 31,
    table: 'standbys',
    codec: standbyCodec<ForgetStandbys>(),
    apply: (request, { standbys }) => standbys.forget(request),
  }),
  reserveStandby: command({
    kind: 32,
    table: 'standbys',
    codec: standbyCodec<ReserveStandby>(),
    apply: (request, { standbys }): StandbyOutcome => standbys.reserve(request),
  }),
  releaseStandby: command({
    kind: 33,
    table: 'standbys',
    codec: standbyCodec<ReleaseStandby>(),
    apply: (request, { standbys }) => standbys.release(request),
  }),
};

export type TableCommandName = keyof typeof tableCommands;
export type TableRequest<Name extends TableCommandName> = Parameters<(typeof tableCommands)[Name]['apply']>[0];
export type TableOutcome = { readonly ok: true } | { readonly ok: false; readonly reason: string };

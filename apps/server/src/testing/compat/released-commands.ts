/** Deprecated names for `commands` of `@understudy/state-machine`. */
import type { StandbyOutcome } from '@understudy/cluster/internal/released';
import type { LadderOutcome } from '@understudy/cluster/internal/tables';
import { type AppliedState, commands, decodeEntry, encodeCommand, type Tables } from '@understudy/state-machine';

/** @deprecated Use `commands.put.kind` and so on, of `@understudy/state-machine`. */
export const CommandKind = {
  Put: commands.put.kind,
  DeleteRange: commands.deleteRange.kind,
  Txn: commands.txn.kind,
  Compact: commands.compact.kind,
  LeaseGrant: commands.leaseGrant.kind,
  LeaseRevoke: commands.leaseRevoke.kind,
  PublishMember: commands.publishMember.kind,
  ExpireLease: commands.expireLease.kind,
  SetPolicy: commands.setPolicy.kind,
  SetDrain: commands.setDrain.kind,
  SetSilences: commands.setSilences.kind,
  RegisterStandbys: commands.registerStandbys.kind,
  ForgetStandbys: commands.forgetStandbys.kind,
  ReserveStandby: commands.reserveStandby.kind,
  ReleaseStandby: commands.releaseStandby.kind,
  AsCaller: 40,
  ChangeAuth: commands.changeAuth.kind,
  GrantToken: commands.grantToken.kind,
  ChangeAlarms: commands.changeAlarms.kind,
  RaiseAlarm: commands.raiseAlarm.kind,
  CompactByPolicy: commands.compactByPolicy.kind,
} as const;

/** @deprecated Use `number`. */
export type CommandKind = number;

/** @deprecated Use `decodeEntry` of `@understudy/state-machine`. */
export function commandKind(entry: Uint8Array): number {
  return entry[1] ?? 0;
}

/** @deprecated Use `decodeEntry` of `@understudy/state-machine`. */
export function commandRequest(entry: Uint8Array): Uint8Array {
  return entry.subarray(2);
}

type PublishOutcome = Extract<ReturnType<typeof commands.publishMember.apply>, { ok: boolean }>;

/** @deprecated Use `commands.publishMember.apply` of `@understudy/state-machine`. */
export function applyPublication(request: Uint8Array, tables: Tables): PublishOutcome {
  return applyToTables(commands.publishMember.kind, request, 0, tables);
}

/** @deprecated Use `commands.setPolicy.apply` and so on, of `@understudy/state-machine`. */
export function applyLadder(kind: number, request: Uint8Array, term: number, tables: Tables): LadderOutcome {
  return applyToTables(kind, request, term, tables);
}

/** @deprecated Use `commands.registerStandbys.apply` and so on, of `@understudy/state-machine`. */
export function applyRegister(kind: number, request: Uint8Array, tables: Tables): StandbyOutcome {
  return applyToTables(kind, request, 0, tables);
}

function applyToTables<Outcome>(kind: number, request: Uint8Array, term: number, tables: Tables): Outcome {
  const { command, request: bytes } = decodeEntry(encodeCommand(kind, request));
  // The cast is sound: these commands only read and change the tables.
  return command.apply(command.codec.decode(bytes), tables as AppliedState, { index: 0, term }) as Outcome;
}

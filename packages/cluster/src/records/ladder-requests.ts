/** Requests that change the ladder table, as encoded in the log: a version byte and JSON. */
import { versionedCodec } from '@understudy/store/internal';

const COMMAND_VERSION = 1;

/** Changes the policy. The proposer has checked the values. */
export interface SetPolicy {
  /** Refused if the policy has another version. Null: any version. */
  readonly version: number | null;
  readonly set: Readonly<Record<string, unknown>>;
  /** Fields that return to their defaults. */
  readonly reset: readonly string[];
}

/** Marks a member to be replaced and removed, or clears the mark. */
export interface SetDrain {
  readonly id: number;
  readonly draining: boolean;
}

/** The request that a member leaves. Times are milliseconds since 1970, by the clock of the leader that took it. */
export interface LeaveMark {
  /** The request applies to this incarnation of the member, and not to a later one. */
  readonly bootCount: number;
  readonly sinceMs: number;
  readonly untilMs: number;
  /** The machine stops in any case. */
  readonly stops: boolean;
}

/** Asks a member to leave, or clears the mark. */
export interface SetLeave {
  readonly id: number;
  readonly mark: LeaveMark | null;
}

/** How long members have been unreachable, as measured by the leader of one term. */
export interface SetSilences {
  /** In any other term, the command has no effect. */
  readonly term: number;
  readonly silences: readonly Silence[];
}

export interface Silence {
  readonly id: number;
  /** How long it has not answered, without a break; null if it answers. */
  readonly quietForMs: number | null;
  /** Length of its current down-time; null if there is none. */
  readonly silentForMs: number | null;
  /** For each time that it became unreachable: how long ago. The oldest is first. */
  readonly fallsAgoMs: readonly number[];
}

/** Raises the version of the cluster. */
export interface RaiseVersion {
  readonly version: number;
}

export function ladderCodec<C extends SetPolicy | SetDrain | SetLeave | SetSilences | RaiseVersion>() {
  return versionedCodec<C>(COMMAND_VERSION, 'command of the ladder');
}

/**
 * The registered standbys as the executor needs them. The implementation keeps them in the replicated state, so that a
 * new leader has them at once.
 */
import type { StandbyPurpose, StandbyView } from '@understudy/membership';

export interface StandbyRegistry {
  /** All registered standbys, for the planner. `nowMs` is on the clock of `performance.now()`. */
  views(nowMs: number): readonly StandbyView[];
  /**
   * Calls the listener whenever the connection of a standby begins or ends, since the log has no entry for that. One
   * listener.
   */
  whenConnected(listener: () => void): void;
  /** Members whose machines ask to be registered, without the data that they had as members. */
  lostMembers(nowMs: number): ReadonlySet<number>;
  /** Resolves when the reservation is in the replicated registry; rejects if that is not possible. */
  reserve(reservation: NewReservation): Promise<void>;
  /** Does nothing if the standby has another reservation by now. */
  release(registrationId: number, token: number): Promise<void>;
  forget(registrationIds: readonly number[]): Promise<void>;
}

export interface NewReservation {
  readonly registrationId: number;
  /** An id that was never used. */
  readonly token: number;
  readonly term: number;
  readonly purpose: StandbyPurpose;
  readonly forMemberId: number;
}

/**
 * Schedules pre-votes after the leader was reported dead, or when a quorum without a leader has connected. All voters
 * notice this at about the same time, so they take turns: the lowest id first, each of the others one heartbeat
 * interval later, and again at every interval until an election timeout has passed. From then on the ordinary timeout
 * decides.
 *
 * This only brings a pre-vote forward. A voter whose leader is still active refuses it, so a member that merely
 * lost its own connection changes nothing.
 */
export class CrashFailover {
  private active = false;
  private elapsedTicks = 0;
  private nextAttemptTicks = 0;
  /** Position among the remaining voters, by id; higher if an existing leader should have time to send first. */
  private rank = 0;

  get running(): boolean {
    return this.active;
  }

  /** True if the first attempt is due at once. */
  begin(rank: number, heartbeatTicks: number): boolean {
    this.active = true;
    this.rank = rank;
    this.elapsedTicks = 0;
    this.nextAttemptTicks = Math.max(rank, 1) * heartbeatTicks;
    return rank === 0;
  }

  end(): void {
    this.active = false;
  }

  /** True if an attempt is due. */
  tick(electionTicks: number, heartbeatTicks: number): boolean {
    if (!this.active) return false;
    this.elapsedTicks++;
    if (this.elapsedTicks > electionTicks) {
      this.end();
      return false;
    }
    if (this.elapsedTicks < this.nextAttemptTicks) return false;
    this.nextAttemptTicks = this.elapsedTicks + heartbeatTicks;
    return true;
  }

  /** Another member has this member's pre-vote: it goes first. */
  yieldTurn(heartbeatTicks: number): void {
    this.nextAttemptTicks = this.elapsedTicks + (this.rank + 1) * heartbeatTicks;
  }
}

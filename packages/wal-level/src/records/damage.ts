/** The kinds of damage of a log. A log whose last write was merely interrupted is not damaged. */

export type DamageKind =
  /** A record fails its own check. */
  | 'unreadable'
  /** A record that another one refers to is missing. */
  | 'missing'
  /** A record is intact but does not follow from the previous one: an old version has come back, or one was lost. */
  | 'broken-chain'
  /** A deleted record exists again. */
  | 'resurrected'
  /** The log is older than what was acknowledged. */
  | 'lost-tail'
  /** The log and the high-water record have different histories. */
  | 'contradiction';

export type DamagePlace = 'entry' | 'state' | 'snapshot' | 'install' | 'high-water' | 'store';

/** What is damaged, and at which record. */
export interface Damage {
  readonly what: DamageKind;
  readonly where: DamagePlace;
  /** The first log index whose entry cannot be trusted; null if the damage is not tied to an index. */
  readonly index: number | null;
  /** A human-readable description. */
  readonly detail: string;
}

/** Formats damage for a message, such as `missing entry at index 17: entries go on to 40`. */
export function describeDamage({ what, where, index, detail }: Damage): string {
  return `${what} ${where}${index === null ? '' : ` at index ${index}`}: ${detail}`;
}

/** Adds the fault of a file that may have caused the damage. */
export function withLogFault(damage: Damage, fault: string | null): Damage {
  return fault === null ? damage : { ...damage, detail: `${damage.detail} (${fault})` };
}

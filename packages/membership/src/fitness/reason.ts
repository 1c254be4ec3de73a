/** Why a machine could not vote, or why that is unknown. */

export interface VerdictReason {
  /**
   * The kind of reason: `not-connected`, `not-approved`, `fault`, `version`, `disk`, `memory`, `setting`,
   * `inbound-link`, `outbound-link` or `not-checked`. Later releases add more.
   */
  readonly code: string;
  /**
   * `blocks`: the machine would fail as a voter now. `limits`: it would work now, but its security settings differ from
   * the voters', so only an operator may give it a vote. `unknown`: something could not be checked.
   */
  readonly effect: 'blocks' | 'limits' | 'unknown';
  readonly text: string;
  /** What to do; empty if the text says it, or if there is nothing to do. */
  readonly remedy: string;
}

type Code =
  | 'not-connected'
  | 'not-approved'
  | 'fault'
  | 'version'
  | 'disk'
  | 'memory'
  | 'setting'
  | 'inbound-link'
  | 'outbound-link'
  | 'not-checked';

export function reason(code: Code, effect: VerdictReason['effect'], text: string, remedy = ''): VerdictReason {
  return { code, effect, text, remedy };
}

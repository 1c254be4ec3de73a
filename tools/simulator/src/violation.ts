/** A broken invariant, which ends the run. The text has the members, indexes and terms that disagree. */

/** The form in which it leaves a run: plain data that can be sent between threads. */
export interface Broken {
  readonly invariant: string;
  readonly message: string;
}

export class Violation extends Error implements Broken {
  override readonly name = 'Violation';

  constructor(
    /** The invariant's name, as in the README's table. */
    readonly invariant: string,
    text: string,
  ) {
    super(text);
  }
}

/** Any other error is the failure of a member. */
export function violationOf(error: Error): Violation {
  if (error instanceof Violation) return error;
  return new Violation('member-runs', `${error.message}: ${((error.cause as Error | undefined) ?? error).stack}`);
}

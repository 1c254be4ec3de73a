/** A scenario installs the chart and does something to the release. The lab then verifies its data and its voters. */
import type { Trial } from '../trial.js';

export interface Scenario {
  /** Also the name of its namespace. */
  readonly name: string;
  readonly run: (trial: Trial) => Promise<void>;
  /** It affects the whole control plane or needs all cores, so no other runs beside it. */
  readonly alone?: true;
  /** It needs the chart and the image of the last release. */
  readonly usesReleased?: true;
  /** Default: 3. */
  readonly mostVoters?: number;
  /** Defaults: 1, 0 and 0. */
  readonly expected?: { readonly clusters?: number; readonly personSteps?: number; readonly crashes?: number };
}

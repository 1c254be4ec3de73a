/**
 * The bootstrap rules for machines that share no cluster secret. They do not apply to a member that an operator has
 * named. Pure.
 */

import { type Answer, reportsIn } from '../peers/discovery.js';
import { formatId } from '../records/member-id.js';
import {
  type BootstrapOptions,
  type Decision,
  type ProbeResult,
  type StandbyPlan,
  type Wait,
  waitFor,
} from './decision.js';

/** What to do instead of `decision`; null if it stands. */
export function refuseOtherSecret(
  decision: Decision,
  registration: string,
  { machines, referred = [] }: ProbeResult,
  options: BootstrapOptions,
): Decision | null {
  const strangers = [...machines, ...referred].filter(({ secretDiffers }) => secretDiffers === true);
  if (decision.kind === 'wait') return waitForOneSecret(strangers, options);
  if (decision.kind !== 'bootstrap' && decision.kind !== 'join') return null;
  return decision.isFounding === true
    ? waitForOneSecret(strangers, options)
    : standByIfReserved(decision.memberId, registration, strangers);
}

/** The bootstrap does not leave such machines out, since they would then bootstrap a second cluster. */
function waitForOneSecret(strangers: readonly Answer[], options: BootstrapOptions): Wait | null {
  const urls = strangers
    .filter(
      (answer) => answer.kind === 'none' && (answer.registration !== '' || options.initialUrls.includes(answer.url)),
    )
    .map(({ url }) => url);
  if (urls.length === 0) return null;
  return waitFor(
    `this machine shares no cluster secret with ${urls.join(', ')}; give all machines the same ${options.advice.secret}`,
  );
}

/** A member that was created for another machine at these URLs does not pass on that machine's trust. */
function standByIfReserved(memberId: number, own: string, strangers: readonly Answer[]): StandbyPlan | null {
  const cluster = reportsIn(strangers).find(({ members }) =>
    members.some(({ id, registration }) => id === formatId(memberId) && registration !== '' && registration !== own),
  );
  return cluster === undefined ? null : { kind: 'standby', cluster };
}

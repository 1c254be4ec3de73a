/**
 * A member that lost entries counts again only after its leader has left the replication session in which the member
 * acknowledged them. In the same session, a late answer from before the loss would count.
 */
import { type Message, MessageType } from '@understudy/raft-core';
import { Violation } from '../violation.js';
import type { Check, LoadedFacts } from './check.js';
import type { Observed } from './observed.js';

type Session = Pick<Message, 'session' | 'term'>;

export class NewSession implements Check {
  readonly name = 'new-session';
  /** By member: that of the last append or heartbeat which the latest leader sent to it. */
  private readonly present = new Map<number, Session>();
  /** By member: the present one when it found its loss. */
  private readonly atLoss = new Map<number, Session | undefined>();

  onSend(_leader: Observed, { session, term, to, type }: Message): void {
    if (type !== MessageType.App && type !== MessageType.Heartbeat) return;
    const known = this.present.get(to);
    const isLater = known === undefined || term > known.term || (term === known.term && session > known.session);
    if (isLater) this.present.set(to, { session, term });
  }

  onLoaded({ id }: Observed, { recovering }: LoadedFacts): void {
    if (recovering !== null) this.atLoss.set(id, this.present.get(id));
  }

  onRecoveryEnding({ id }: Observed): void {
    const old = this.atLoss.get(id);
    if (old === undefined || old !== this.present.get(id)) return;
    throw new Violation(
      this.name,
      `member ${id} is to count again in session ${old.session} of term ${old.term}, as before its loss`,
    );
  }
}

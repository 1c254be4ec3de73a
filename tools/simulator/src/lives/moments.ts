/** Reports the short moments of a member that a fault at a random time would rarely hit. It checks nothing. */
import { EventEmitter } from 'node:events';
import { EntryType } from '@understudy/raft-core';
import type { LogWrite } from '@understudy/raft-node';
import type { Check } from '../checks/check.js';
import type { Ledger } from '../checks/ledger.js';
import type { Observed } from '../checks/observed.js';

export type Moment = 'votes' | 'elected' | 'proposes-change' | 'promotes' | 'truncates' | 'installs' | 'installed';

export class Moments extends EventEmitter<Record<Moment, [memberId: number]>> implements Check {
  readonly name = 'moments';

  constructor(private readonly ledger: Ledger) {
    super();
    // Any number of traps may wait for the same moment.
    this.setMaxListeners(0);
  }

  onLeader({ id }: Observed): void {
    this.emit('elected', id);
  }

  onPromote({ id }: Observed): void {
    this.emit('promotes', id);
  }

  onAppend({ core, id }: Observed, { entries, hardState }: LogWrite): void {
    const { queued, queuedHard } = this.ledger.member(id);
    if (hardState !== null && hardState.vote !== 0 && hardState.term > queuedHard.term) this.emit('votes', id);
    if (entries.some(({ index }) => index <= queued.last)) this.emit('truncates', id);
    if (core?.isLeader && entries.some(({ type }) => type !== EntryType.Normal)) this.emit('proposes-change', id);
  }
}

/** Writes a log line and a cluster event when corruption is found, wherever that was, and when it is repaired. */

import { repeat } from '@understudy/cluster/internal/machine';
import type { Corruption } from '@understudy/state-machine';
import type { Member } from '../member/member.js';
import { EventRecorder } from '../status/events/event-recorder.js';
import type { RepairHost } from './repair-deps.js';

const CHECK_INTERVAL_MS = 500;

/** Reports corruption and its repair. The periodic work is done on the ticks of the node, and stops with them. */
export function announceCorruption(member: Member, { damageAtStart, states }: RepairHost): void {
  const { logger, config } = member;
  const { integrity } = member.state;
  const recorder = new EventRecorder(member);
  const record = (outcome: 'raised' | 'cleared', text: string): void =>
    void recorder.record({ kind: 'alarm', type: 'corruption', outcome, text: `${config.name} ${text}` });

  const found = ({ detail }: Corruption): void => {
    logger.error({ damage: detail }, 'found corruption in the state on disk; repair begins');
    record('raised', `found corruption on its disk: ${detail}`);
  };
  const { corruption } = integrity.status();
  if (corruption !== null) found(corruption);
  integrity.on('corrupt', found);
  member.state.on('outvoted', () => {
    logger.error('a majority of the voters has other keys; this member stops serving until its state is replaced');
    record('raised', 'has other keys than a majority of the voters, and stops serving');
  });
  integrity.on('repaired', ({ records, tookMs }) => {
    logger.info({ records, ms: Math.round(tookMs) }, 'repaired the state on disk');
    record('cleared', `repaired its state; records fetched from peers: ${records}`);
  });

  if (damageAtStart === null && states.damaged.length === 0) return;
  // A member that has reopened with a reassembled state could record nothing before.
  record('raised', `set its damaged state aside${damageAtStart === null ? '' : `: ${damageAtStart}`}`);
  const stop = repeat(member, Math.max(CHECK_INTERVAL_MS, config.heartbeatIntervalMs), () => {
    if (member.isCorrupt || states.damaged.length > 0) return;
    stop();
    logger.info('replaced the damaged state with a verified one');
    record('cleared', 'replaced its damaged state with a verified one');
  });
}

import { EMPTY_CONF_STATE, Message, MessageType } from '@understudy/raft-core';
import { expect, test } from 'vitest';
import type { StateSnapshot } from '../src/contracts/state-machine.js';
import { SnapshotSender } from '../src/snapshots/snapshot-sender.js';

const META = { index: 9, term: 1, confState: { ...EMPTY_CONF_STATE, voters: [1, 2] } };

/** Member 2 asks for a snapshot at each of 800 ticks. */
function askRepeatedly(failing: 'open' | 'stream'): { opened: number; closed: number; streams: number } {
  const counts = { opened: 0, closed: 0, streams: 0 };
  const snapshot = { meta: META, sizeHint: 0, close: () => counts.closed++ } as unknown as StateSnapshot;
  const ignore = (): void => {};
  const sender = new SnapshotSender(
    {
      ...{ self: 1, firstIndex: () => 1, spendOnLearner: () => 0, delegate: null, confState: () => META.confState },
      ...{ sent: ignore, report: ignore, warn: ignore, isUrgent: () => false },
      stateMachine: {
        durable: META,
        openSnapshot: (done) => {
          counts.opened++;
          done(failing === 'open' ? new Error('corrupt') : null, snapshot);
        },
      },
      stream: (_to, _header, _snapshot, done) => {
        counts.streams++;
        done(new Error('corrupt'));
        return ignore;
      },
    },
    { maxSnapshotStreams: 1, maxLearnerSnapshots: 1, keepTicks: 1000 },
  );
  for (let tick = 0; tick < 800; tick++) {
    const offered = sender.offer(2);
    if (offered !== 'unavailable')
      sender.send(Object.assign(new Message(MessageType.Snap, 2, 1, 1), { snapshot: offered }));
    sender.readyHandled();
    sender.tick();
  }
  return counts;
}

test('a snapshot that cannot be opened is retried with backoff', () => {
  expect(askRepeatedly('open').opened).toBe(14);
});

test('a failed stream is retried with backoff, from a new snapshot each time', () => {
  expect(askRepeatedly('stream')).toEqual({ opened: 14, closed: 14, streams: 14 });
});

import { randomBytes } from 'node:crypto';
import { afterEach, expect, test } from 'vitest';
import { closeMembers, pair } from './cluster.js';

/** The kind of a batch, and the length of its only frame. */
const BATCH_BYTES = 5;

afterEach(closeMembers);

test.each([false, true])('ws reads each form of length, from both sides (maskFrames: %s)', async (maskFrames) => {
  const [one, two] = await pair({ options: { maskFrames } }, { options: { maskFrames } });
  for (const payloadBytes of [6, 125, 126, 127, 65_535, 65_536, 1_000_001]) {
    const frame = randomBytes(payloadBytes - BATCH_BYTES);
    one.transport.send(2, 'bulk', frame);
    two.transport.send(1, 'bulk', frame);
    for (const { recorder } of [one, two]) {
      await recorder.until(() => recorder.frames.length + recorder.count({ what: 'disconnected' }) > 0);
      expect(recorder.frames.splice(0).map((received) => frame.equals(received.frame))).toEqual([true]);
    }
  }
});

import { randomBytes } from 'node:crypto';
import { afterEach, expect, test, vi } from 'vitest';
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

test.each([false, true])('frames in parts arrive whole, in order with others (maskFrames: %s)', async (maskFrames) => {
  const [one, two] = await pair({ options: { maskFrames } }, { options: { maskFrames } });
  const frames = [[3], [5], [1, 70_000, 0, 9], [2, 2], [16_384], [7]].map((lengths) =>
    lengths.map((n) => randomBytes(n)),
  );
  for (const [{ transport }, to, { recorder }] of [
    [one, 2, two],
    [two, 1, one],
  ] as const) {
    for (const parts of frames) {
      if (parts.length === 1) transport.send(to, 'bulk', Buffer.concat(parts));
      else transport.sendParts(to, 'bulk', parts);
    }
    await recorder.until(
      () => recorder.frames.length === frames.length || recorder.count({ what: 'disconnected' }) > 0,
    );
    const hexOf = (parts: Uint8Array[]): string => Buffer.concat(parts).toString('hex');
    expect(recorder.frames.map(({ frame }) => hexOf([frame]))).toEqual(frames.map(hexOf));
  }
});

test('a replacement of send also gets the frames that are sent in parts', async () => {
  const [{ transport }] = await pair();
  const send = vi.spyOn(transport, 'send');
  transport.sendParts(2, 'bulk', [Buffer.from('a'), Buffer.from('b')]);
  expect(String(send.mock.lastCall?.[2])).toBe('ab');
});

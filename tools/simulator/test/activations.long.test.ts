import { test } from 'vitest';
import { oneSlotForFifty } from './activations.js';

test('fifty standbys for one slot, a thousand times: exactly one is activated each time', {
  timeout: 1_800_000,
}, async () => {
  await oneSlotForFifty(1_000);
});

import { callbackify } from 'node:util';
import { expect, it } from 'vitest';
import { discardSetAside } from '../../src/integrity/discard-set-aside.js';
import type { Member } from '../../src/member/member.js';

/** Returns the steps that were taken. `fault` is a step that fails, or what happens during the verification. */
async function stepsWith(fault: string): Promise<string[]> {
  const steps: string[] = [];
  const stopping = new AbortController();
  const step = (name: string) => async (): Promise<number> => {
    steps.push(name);
    if (name === fault) throw new Error(fault);
    if (name === 'verify' && fault === 'corruption') member.isCorrupt = true;
    if (name === 'verify' && fault === 'stop') stopping.abort();
    return 9;
  };
  const member = {
    isCorrupt: false,
    node: { readBarrier: step('catch up') },
    state: {
      durable: { index: fault === 'not durable' ? 8 : 9 },
      flush: callbackify(step('flush')),
      integrity: { verify: step('verify') },
    },
  };
  await discardSetAside(
    member as unknown as Member,
    { discardDamaged: async () => void steps.push('discard') },
    stopping.signal,
  ).catch(() => {});
  return steps;
}

it('a damaged state is deleted once its replacement has caught up, is durable, and is verified', async () => {
  expect(await stepsWith('none')).toEqual(['catch up', 'flush', 'verify', 'discard']);
});

it.each(['catch up', 'flush', 'not durable', 'verify', 'corruption', 'stop'])(
  'it is kept after a fault: %s',
  async (fault) => {
    expect(await stepsWith(fault)).not.toContain('discard');
  },
);

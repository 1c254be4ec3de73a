import { describe, expect, it } from 'vitest';
import { Staleness } from '../../src/member/staleness.js';

interface Asked {
  readonly answer: (error?: Error) => void;
}

function begin(maxStalenessMs: number): { age: Staleness; asked: Asked[]; at: (nowMs: number) => void } {
  let nowMs = 0;
  const asked: Asked[] = [];
  const readBarrier = (): Promise<void> =>
    new Promise((resolve, reject) => {
      asked.push({ answer: (error) => (error === undefined ? resolve() : reject(error)) });
    });
  const age = new Staleness({ readBarrier, now: () => nowMs }, { maxStalenessMs, timeoutMs: 1000 });
  return { age, asked, at: (moment) => (nowMs = moment) };
}

describe('the age of returned data', () => {
  it('is unknown until a leader has answered, and counts from the request, not from the answer', async () => {
    const { age, asked, at } = begin(0);
    await age.check();
    expect(age.boundMs).toBeNull();
    at(70);
    asked[0]?.answer();
    await Promise.resolve();
    expect(age.boundMs).toBe(70);
    at(90);
    expect(age.boundMs).toBe(90);
  });

  it('is requested once for many reads, and not again too soon', async () => {
    const { age, asked, at } = begin(0);
    await Promise.all([age.check(), age.check(), age.check()]);
    expect(asked).toHaveLength(1);
    asked[0]?.answer();
    await new Promise(setImmediate);
    at(50);
    await age.check();
    expect(asked).toHaveLength(1);
    at(150);
    await age.check();
    expect(asked).toHaveLength(2);
  });

  it('makes a read wait for an answer if the data may be too old, and refuses it if none comes', async () => {
    const { age, asked, at } = begin(200);
    const first = age.check();
    asked[0]?.answer();
    await first;
    at(300);
    const second = age.check();
    at(320);
    asked[1]?.answer();
    await second;
    expect(age.boundMs).toBe(20);
    at(900);
    const third = age.check();
    asked[2]?.answer(new Error('no leader'));
    await expect(third).rejects.toMatchObject({
      message: 'understudy: the data of this member is up to 600 ms old, and --max-staleness is 200 ms',
      retryable: true,
    });
  });

  it('is requested again as soon as a short limit needs it', async () => {
    const { age, asked, at } = begin(20);
    for (const nowMs of [0, 50]) {
      at(nowMs);
      const read = age.check();
      asked.pop()?.answer();
      await read;
      expect(age.boundMs).toBe(0);
    }
  });

  it('of a member without any contact to a leader is refused if there is a limit', async () => {
    const { age, asked } = begin(200);
    const read = age.check();
    asked[0]?.answer(new Error('no leader'));
    await expect(read).rejects.toThrow('of an unknown age');
  });
});

import { describe, expect, it } from 'vitest';
import { ClientError } from '../src/index.js';
import { type RangeReader, readPages } from '../src/kv/pages.js';

/** The limit of each request, when every request fails with `error`. */
async function limitsTried(error: ClientError): Promise<(number | undefined)[]> {
  const limits: (number | undefined)[] = [];
  const reader: RangeReader = {
    range: (_keys, options) => {
      limits.push(options?.limit);
      return Promise.reject(error);
    },
  };
  await expect(readPages(reader, { prefix: 'k/' }, { pageKeys: 5 }).next()).rejects.toBe(error);
  return limits;
}

describe('readPages', () => {
  it('halves a page that is too large, and fails if one key is too large', async () => {
    const tooLarge = new ClientError('RESOURCE_EXHAUSTED', 'too large', { outcome: 'not-applied' });
    expect(await limitsTried(tooLarge)).toEqual([5, 3, 2, 1]);
  });

  it('asks an overloaded server for no smaller page', async () => {
    const overloaded = new ClientError('RESOURCE_EXHAUSTED', 'overloaded', { outcome: 'not-applied', retryable: true });
    expect(await limitsTried(overloaded)).toEqual([5]);
  });
});

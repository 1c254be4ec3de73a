import type { PeerAddress } from '@understudy/raft-node';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { PeerAddresses } from '../src/peers/peer-addresses.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it('keeps the addresses of removed members for the given time, and no longer', () => {
  const published: string[] = [];
  const peers = new PeerAddresses((all) => void published.push(all.map(({ id }) => id).join()), 1000);
  const peer = (id: number): PeerAddress => ({ id, urls: [`http://m${id}:1`] });
  peers.set([peer(1), peer(2), peer(3)]);
  peers.set([peer(1), peer(2)]);
  vi.advanceTimersByTime(999);
  peers.set([peer(1), peer(2), peer(4)]);
  vi.advanceTimersByTime(1);
  expect(published).toEqual(['1,2,3', '1,2,3', '1,2,4,3', '1,2,4']);
});

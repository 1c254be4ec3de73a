import { expect, test } from 'vitest';
import { createSnapshotHash } from '../src/snapshot-hash.js';

const BYTES = Buffer.from('a header, and the chunks behind it');
// By `openssl mac`.
const GMAC = 'c697bdab7a39956f6143d4eb234a6ab4'.padEnd(64, '0');

test('the hash is the documented one, however the bytes are divided', () => {
  for (let cut = 0; cut <= BYTES.length; cut++) {
    const hash = createSnapshotHash();
    hash.update(BYTES.subarray(0, cut));
    hash.update(BYTES.subarray(cut));
    expect(hash.digest().toString('hex')).toBe(GMAC);
  }
});

import { expect, test } from 'vitest';
import { createSnapshotHash } from '../src/snapshot-hash.js';

const BYTES = Buffer.from('a header, and the chunks behind it');
// By `sha256sum` and `openssl mac`.
const SHA_256 = '53cada5f60a774fba8dffe3563948de02686163bd5d815a7e57fac937d0982c3';
const GMAC = 'c697bdab7a39956f6143d4eb234a6ab4'.padEnd(64, '0');

test.each([
  [1, SHA_256],
  [2, SHA_256],
  [3, GMAC],
])('the hash of protocol %i is the documented one, however the bytes are divided', (protocol, expected) => {
  for (let cut = 0; cut <= BYTES.length; cut++) {
    const hash = createSnapshotHash(protocol);
    hash.update(BYTES.subarray(0, cut));
    hash.update(BYTES.subarray(cut));
    expect(hash.digest().toString('hex')).toBe(expected);
  }
});

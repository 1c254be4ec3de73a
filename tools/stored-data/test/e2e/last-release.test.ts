import { LAST_RELEASE } from '@understudy/testbed';
import { describe, expect, it } from 'vitest';
import { CLIENT_PORT, lacksAddresses, PEER_PORT } from '../../src/addresses.js';
import { Archive, KINDS } from '../../src/archives.js';
import { expectToOpenWithoutN1 } from './server-checks.js';

const lacksPorts = await lacksAddresses(CLIENT_PORT, PEER_PORT);

describe('the set of the last release', () => {
  it('is complete', () => {
    expect(KINDS.filter((kind) => !new Archive(LAST_RELEASE.commit, kind).exists)).toEqual([]);
  });

  it.skipIf(lacksPorts)('opens with one member missing', () =>
    expectToOpenWithoutN1(new Archive(LAST_RELEASE.commit, 'server')),
  );
});

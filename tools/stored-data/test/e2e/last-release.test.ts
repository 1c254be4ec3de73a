import { LAST_RELEASE } from '@understudy/testbed';
import { describe, expect, it } from 'vitest';
import { CLIENT_PORT, lacksAddresses, PEER_PORT } from '../../src/addresses.js';
import { Archive, KINDS, storedCommits } from '../../src/archives.js';
import { expectToOpenWithoutN1 } from './server-checks.js';

const lacksPorts = await lacksAddresses(CLIENT_PORT, PEER_PORT);
const newest = storedCommits().at(-1) as string;

it('the last release has a set', () => {
  expect(storedCommits()).toContain(LAST_RELEASE.commit);
});

describe('the newest set', () => {
  it('is complete', () => {
    expect(KINDS.filter((kind) => !new Archive(newest, kind).exists)).toEqual([]);
  });

  it.skipIf(lacksPorts)('opens with one member missing', () => expectToOpenWithoutN1(new Archive(newest, 'server')));
});

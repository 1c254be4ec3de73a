import { expect, it } from 'vitest';
import { decideByList } from '../src/bootstrap/decide.js';
import { listDigest } from '../src/bootstrap/new-cluster.js';
import type { Answer } from '../src/peers/discovery.js';
import { DEFAULT_ADVICE } from '../src/runtime/advice.js';

const waiting = (url: string, initial?: string): Answer => ({
  url,
  kind: 'none',
  registration: url.repeat(16),
  view: initial && listDigest([...initial]),
});

it.each([
  ['all have the same initial members', 'bootstrap', 'required', 'ab', [waiting('b', 'ba')]],
  ['an initial member has others', 'wait', 'optional', 'ab', [waiting('b', 'bc')]],
  ['a required digest is missing', 'wait', 'required', 'ab', [waiting('b')]],
  ['an optional digest is missing', 'bootstrap', 'optional', 'ab', [waiting('b')]],
  ['a standby announces no digest', 'bootstrap', 'required', 'a', [waiting('b')]],
  ['the other half of the list has its own initial member', 'wait', 'required', 'a', [waiting('b', 'b')]],
  [
    'a minority beyond the initial members differs',
    'bootstrap',
    'required',
    'ab',
    [waiting('b', 'ab'), waiting('c', 'bc')],
  ],
] as const)('if %s, the decision is to %s', (_case, kind, listDigests, initial, machines) => {
  const options = { peerUrls: ['a'], needsInitialOnly: false, nonce: 'f'.repeat(16), advice: DEFAULT_ADVICE };
  const decision = decideByList('', { machines, reports: [] }, { ...options, listDigests, initialUrls: [...initial] });
  expect(decision.kind).toBe(kind);
});

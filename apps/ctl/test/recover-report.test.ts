import { expect, it } from 'vitest';
import { survivorLines } from '../src/commands/recover.js';

it('counts the loss from the last index that is known to be committed', () => {
  const ids = { memberId: 1, clusterId: 2, formerClusterId: 3, removed: [] };
  const log = { lastTerm: 4, lastIndex: 90, acknowledgedIndex: 90, knownCommitted: 12, damage: null };
  const text = survivorLines({ ...ids, ...log, revision: 80 }).join('\n');
  expect(text).toContain('acknowledged after index 12\n');
  expect(text).toContain('last term 4, last index 90');
});

import { expect, it } from 'vitest';
import { policyOfFounder } from '../src/start/found-from-backup.js';

it('a cluster that is founded from a backup gets its size from the backup, else the flags, else its founders', () => {
  expect(policyOfFounder({ activeSize: 5 }, { activeSize: 7 }, 3)).toEqual({ activeSize: 5 });
  expect(policyOfFounder({ maxLearners: 2 }, { activeSize: 7 }, 3)).toEqual({ maxLearners: 2, activeSize: 7 });
  expect(policyOfFounder(null, { maxLearners: 4 }, 3)).toEqual({ maxLearners: 4, activeSize: 3 });
  expect(policyOfFounder(null, {}, 1)).toBeNull();
});

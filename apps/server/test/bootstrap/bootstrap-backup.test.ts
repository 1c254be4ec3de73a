import { expect, it } from 'vitest';
import { initialPolicy } from '../../src/bootstrap/sources/backup.js';

it('a cluster that is bootstrapped from a backup gets its size from the backup, else the flags, else its initial members', () => {
  expect(initialPolicy({ activeSize: 5 }, { activeSize: 7 }, 3)).toEqual({ activeSize: 5 });
  expect(initialPolicy({ maxLearners: 2 }, { activeSize: 7 }, 3)).toEqual({ maxLearners: 2, activeSize: 7 });
  expect(initialPolicy(null, { maxLearners: 4 }, 3)).toEqual({ maxLearners: 4, activeSize: 3 });
  expect(initialPolicy(null, {}, 1)).toBeNull();
});

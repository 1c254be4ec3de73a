/** Which cluster a directory belongs to, and when its two copies of the identity may differ in that. */
import { expect, test } from 'vitest';
import { type DirectoryIdentity, type IdentityCopy, judgeIdentity } from '../src/records/identity.js';

const OURS: DirectoryIdentity = {
  memberId: 5,
  clusterId: 7,
  directoryId: 'aa'.repeat(16),
  bootCount: 3,
  formerClusterId: 0,
};
const copy = (changes: Partial<DirectoryIdentity> = {}): IdentityCopy => ({ ok: true, value: { ...OURS, ...changes } });

test.each([
  ['another cluster', { clusterId: 8 }],
  ['the cluster that it was moved to by force', { clusterId: 8, formerClusterId: 7 }],
])('the directory of the right member is refused if it belongs to %s', (_what, changes) => {
  const verdict = judgeIdentity({ file: copy(changes), record: copy(changes), inUse: true, expected: OURS });
  expect(verdict).toMatchObject({ kind: 'refused', code: 'identity-mismatch' });
});

test.each([
  ['neither was moved by force', { clusterId: 8, bootCount: 4 }],
  ['the moved one is of the same start', { clusterId: 8, formerClusterId: 7, bootCount: 3 }],
  ['the moved one is the older', { clusterId: 8, formerClusterId: 7, bootCount: 2 }],
])('copies of different clusters are a conflict if %s', (_what, changes) => {
  for (const copies of [
    { file: copy(), record: copy(changes) },
    { file: copy(changes), record: copy() },
  ]) {
    const verdict = judgeIdentity({ ...copies, inUse: true, expected: null });
    expect(verdict).toMatchObject({ kind: 'refused', code: 'identity-conflict' });
  }
});

test('a new directory belongs to no cluster until an identity is given, and the refusal says that it is new', () => {
  expect(judgeIdentity({ file: null, record: null, inUse: false, expected: null })).toEqual({
    kind: 'refused',
    code: 'identity-required',
    detail: 'the directory is new',
  });
});

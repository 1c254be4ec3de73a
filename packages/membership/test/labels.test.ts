import { expect, it } from 'vitest';
import { describeMember, shortenLabels } from '../src/view/cluster-view.js';

it('shortens the labels of the given machines, with or without a name in them, and no others', () => {
  const known = { id: 1, name: 'a$&' };
  const removed = describeMember({ id: 2, name: 'b' });
  const unnamed = { id: 3, name: '' };
  const text = [describeMember(known), describeMember({ ...known, name: '' }), removed, describeMember(unnamed)].join();
  expect(shortenLabels(text, [known, unnamed])).toBe(['a$&', 'a$&', removed, describeMember(unnamed)].join());
});

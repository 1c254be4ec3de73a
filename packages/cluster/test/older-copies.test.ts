import { expect, it } from 'vitest';
import { OlderCopies } from '../src/identity/followed-cluster.js';
import type { ClusterReport } from '../src/records/member-view.js';

function report(host: string, appliedIndex: number, lifeId: number): ClusterReport {
  const urls = { peerUrls: ['http://original:2380'], clientUrls: [`http://${host}:2379`] };
  const voter = { ...urls, id: '1', name: host, isLearner: false, directoryId: 'd', registration: '' };
  return { clusterId: 'c', leaderId: '1', appliedIndex, members: [{ ...voter, life: { bootCount: 2, lifeId } }] };
}

it('recognises an image that first answered with the address of the original, also after it has caught up', () => {
  const copies = new OlderCopies();
  const unpublished = report('original', 5, 1);
  expect(copies.includes(report('original', 30, 2), unpublished)).toBe(false);
  expect(copies.includes(unpublished, report('copy', 7, 3))).toBe(true);
  expect(copies.includes(unpublished, report('copy', 99, 3))).toBe(true);
  expect(copies.includes(unpublished, report('moved', 32, 4))).toBe(false);
});

import { LeaseLeasesResponse, LeaseStatus } from '@understudy/protocol';
import { StreamedList } from '@understudy/rpc-server';
import { expect, it } from 'vitest';
import { listLeases } from '../../src/lease/lease-list.js';

const idsOf = (count: number): BigInt64Array => BigInt64Array.from({ length: count }, (_, at) => BigInt(at) ** 3n + 1n);

it('few leases are listed at once', () => {
  expect(listLeases(idsOf(3))).toEqual([{ id: 1n }, { id: 2n }, { id: 9n }]);
});

it('very many leases are listed while the answer is sent', () => {
  const ids = idsOf(12_000);
  const list = listLeases(ids);
  if (!(list instanceof StreamedList)) throw new Error('listed at once');
  const lengths: number[] = [];
  while (list.measure((bytes) => lengths.push(bytes)));
  const leases: LeaseStatus[] = [];
  for (let some = list.next(); some !== null; some = list.next()) leases.push(...some);
  expect(leases).toEqual(LeaseLeasesResponse.create({ leases: Array.from(ids, (id) => ({ id })) }).leases);
  expect(lengths).toEqual(leases.map((lease) => LeaseStatus.sizeOf(lease)));
});

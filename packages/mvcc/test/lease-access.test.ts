import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { PermissionType } from '../src/index.js';
import { bytes, deleteOf, fresh, putOf } from './harness.js';

const lease = fc.constantFrom(0n, 7n, 7n, 8n);
const step = fc.oneof(
  fc.record({ put: fc.constantFrom('a', 'a', 'b'), keys: fc.integer({ min: 1, max: 40 }), lease }),
  fc.record({ put: fc.constantFrom('b', 'c'), keys: fc.constant(1), lease }),
  fc.record({ remove: fc.constantFrom('a', 'b', 'c') }),
  fc.record({ grant: fc.constantFrom('b', 'c'), permType: fc.nat(3) }),
  fc.record({ renew: fc.constantFrom(7n, 8n) }),
);

test('a user may access a lease exactly if it may access each key, whatever was checked before', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 30, size: 'max' }), async (steps) => {
      const { mvcc } = await fresh();
      const { auth } = mvcc;
      const grant = (key: string, permType: number): unknown =>
        auth.grantPermission('r', { permType, key: bytes(key), rangeEnd: bytes(`${key}~`) });
      auth.addUser('u', '', true);
      auth.addRole('r');
      auth.grantRole('u', 'r');
      grant('a', PermissionType.readWrite);
      for (const id of [7n, 8n]) mvcc.leaseGrant(id, 60);
      for (const one of steps) {
        if ('put' in one) for (let i = 0; i < one.keys; i++) mvcc.put(putOf(one.put + i, '', { lease: one.lease }));
        else if ('remove' in one) mvcc.deleteRange(deleteOf(one.remove, `${one.remove}~`));
        else if ('grant' in one) grant(one.grant, one.permType);
        else if (mvcc.leaseRevoke(one.renew).ok) mvcc.leaseGrant(one.renew, 60);
        for (const id of [7n, 8n]) {
          const keys = mvcc.lease(id)?.keys ?? [];
          expect(mvcc.mayAccessLease('u', 'read', id)).toBe(keys.every((key) => auth.mayRead('u', key, bytes(''))));
          expect(mvcc.mayAccessLease('u', 'write', id)).toBe(keys.every((key) => auth.mayWrite('u', key, bytes(''))));
        }
      }
    }),
  );
});

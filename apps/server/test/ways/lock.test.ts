import { StatusCode } from '@understudy/protocol';
import { waitUntil } from '@understudy/testbed';
import { describe, expect, it } from 'vitest';
import { base64 } from '../json-call.js';
import { hex, lockCalls, name, textOf } from '../lock/lock-calls.js';
import type { OpenCall } from './api.js';
import { describeApis } from './describe-ways.js';
import type { Json } from './protocols.js';

describeApis([], (api) => {
  const { call } = api;
  const { lease, line } = lockCalls(call);

  describe('a lock', () => {
    it('has one owner at a time, in the order of the requests; the key is the name and the lease', async () => {
      const [a, b, c] = [await lease(), await lease(), await lease()];
      const first = await call('lock/lock', { name, lease: a });
      expect(textOf(first['key'])).toBe(`l/${hex(a)}`);
      const second = api.open('lock/lock', { name, lease: b });
      await waitUntil('the second is in line', async () => (await line()).length === 2);
      const third = api.open('lock/lock', { name, lease: c });
      await waitUntil('the third is in line', async () => (await line()).length === 3);
      expect([second.answers, third.answers]).toEqual([[], []]);
      await call('lock/unlock', { key: first['key'] });
      expect(textOf((await second.next())['key'])).toBe(`l/${hex(b)}`);
      expect(third.answers).toEqual([]);
      expect(await line()).toEqual([`l/${hex(b)}`, `l/${hex(c)}`]);
      await call('lease/revoke', { ID: b });
      expect(textOf((await third.next())['key'])).toBe(`l/${hex(c)}`);
    });

    it("is waited for as long as the caller's timeout, be it years", async () => {
      const [a, b] = [await lease(), await lease()];
      const first = await call('lock/lock', { name, lease: a });
      const second = api.open('lock/lock', { name, lease: b }, { timeoutMs: 99_999_999_000 });
      await waitUntil('the second is in line', async () => (await line()).length === 2);
      await call('lock/unlock', { key: first['key'] });
      expect(textOf((await second.next())['key'])).toBe(`l/${hex(b)}`);
      const third = api.open('lock/lock', { name, lease: a }, { timeoutMs: 200 });
      expect((await third.next())['code']).toBe(StatusCode.DEADLINE_EXCEEDED);
      await waitUntil('who gave up has left the line', async () => (await line()).length === 1);
    });

    it('is granted again at once to the lease that has it', async () => {
      const a = await lease();
      const first = await call('lock/lock', { name, lease: a });
      const again = await call('lock/lock', { name, lease: a });
      expect(again['key']).toBe(first['key']);
      expect(await line()).toHaveLength(1);
    });

    it('has a lease of a minute if the caller gives none', async () => {
      const { key } = await call('lock/lock', { name });
      const id = BigInt(`0x${textOf(key).slice(2)}`).toString();
      expect((await call('lease/timetolive', { ID: id }))['grantedTTL']).toBe('60');
    });

    it('a caller that cancels leaves the queue, and the next one does not wait for it', async () => {
      const [a, b, c] = [await lease(), await lease(), await lease()];
      const first = await call('lock/lock', { name, lease: a });
      const second = api.open('lock/lock', { name, lease: b });
      await waitUntil('the second is in line', async () => (await line()).length === 2);
      const third = api.open('lock/lock', { name, lease: c });
      await waitUntil('the third is in line', async () => (await line()).length === 3);
      second.cancel();
      await waitUntil('the second has left', async () => !(await line()).includes(`l/${hex(b)}`));
      expect(third.answers).toEqual([]);
      await call('lock/unlock', { key: first['key'] });
      expect(textOf((await third.next())['key'])).toBe(`l/${hex(c)}`);
    });

    it('keeps what its owner has put into the key, if the owner asks again', async () => {
      const a = await lease();
      const { key } = await call('lock/lock', { name, lease: a });
      await call('kv/put', { key, value: base64('host 1'), lease: a });
      await call('lock/lock', { name, lease: a });
      expect((await call('kv/range', { key }))['kvs']).toMatchObject([{ value: base64('host 1'), lease: a }]);
    });

    it('needs a lease that exists, and a key to be given back', async () => {
      expect((await call('lock/lock', { name, lease: '99' }))['error']).toBe('etcdserver: requested lease not found');
      expect((await call('lock/unlock', {}))['error']).toBe('etcdserver: key is not provided');
      expect((await call('lock/unlock', { key: base64('nothing') }))['error']).toBeUndefined();
    });
  });

  describe('an election', () => {
    it('has one leader, which proclaims and resigns; the next one waits, and an observer gets every change in order', async () => {
      expect((await call('election/leader', { name }))['error']).toBe('election: no leader');
      const observer = api.open('election/observe', { name });
      const seen = () => observer.answers.map(({ kv }) => textOf((kv as Json)['value']));
      const [a, b] = [await lease(), await lease()];
      const won = await call('election/campaign', { name, lease: a, value: base64('a1') });
      const leader = won['leader'] as Json;
      expect(leader).toMatchObject({ name, lease: a });
      const second = api.open('election/campaign', { name, lease: b, value: base64('b1') });
      await waitUntil('the second is in line', async () => (await line()).length === 2);
      await waitUntil('the observer knows the leader', () => seen().length > 0);
      expect((await call('election/proclaim', { leader, value: base64('a2') }))['error']).toBeUndefined();
      expect((await call('election/campaign', { name, lease: a, value: base64('a3') }))['leader']).toEqual(leader);
      const told = await call('election/leader', { name });
      expect((told['kv'] as Json)['value']).toBe(base64('a3'));
      expect(second.answers).toEqual([]);
      await call('election/resign', { leader });
      expect((await second.next())['leader']).toMatchObject({ lease: b });
      expect((await call('election/proclaim', { leader, value: base64('late') }))['error']).toBe(
        'election: not leader',
      );
      await waitUntil('the observer knows the next leader', () => seen().at(-1) === 'b1');
      expect(seen()).toEqual(['a1', 'a2', 'a3', 'b1']);
    });

    it('is won in the order of the campaigns, without those that disconnected meanwhile', async () => {
      const leases = [await lease(), await lease(), await lease(), await lease()] as const;
      const campaigns: OpenCall[] = [];
      for (const [at, id] of leases.entries()) {
        campaigns.push(api.open('election/campaign', { name, lease: id, value: base64(String(at)) }));
        await waitUntil('it is in line', async () => (await line()).length === at + 1);
      }
      expect(await line()).toEqual(leases.map((id) => `l/${hex(id)}`));
      const [first, , third, fourth] = campaigns;
      const leader = (await first?.next())?.['leader'] as Json;
      expect(leader).toMatchObject({ lease: leases[0] });
      await call('lease/revoke', { ID: leases[1] });
      await call('election/resign', { leader });
      expect((await third?.next())?.['leader']).toMatchObject({ lease: leases[2] });
      expect(fourth?.answers).toEqual([]);
      await call('lease/revoke', { ID: leases[2] });
      expect((await fourth?.next())?.['leader']).toMatchObject({ lease: leases[3] });
      expect(textOf(((await call('election/leader', { name }))['kv'] as Json)['value'])).toBe('3');
    });

    it('requires the key of the leader', async () => {
      expect((await call('election/proclaim', {}))['error']).toBe('"leader" field must be provided');
      expect((await call('election/resign', {}))['error']).toBe('"leader" field must be provided');
    });
  });
});

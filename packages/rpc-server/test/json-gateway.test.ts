import { KeyValue, WatchResponse } from '@understudy/protocol';
import { describe, expect, it } from 'vitest';
import type { RpcTarget, StreamHandler } from '../src/calls/service-table.js';
import { StreamedList } from '../src/calls/streamed-list.js';
import { openWay, WAYS } from './ways.js';

/** Fails behind its first key. */
class FailingList extends StreamedList<KeyValue> {
  #begun = false;

  measure(): boolean {
    return false;
  }

  next(): readonly KeyValue[] {
    if (this.#begun) throw new Error('the disk is gone');
    this.#begun = true;
    return [KeyValue.create({ key: Buffer.from('first') })];
  }

  close(): void {
    // Nothing is open.
  }
}

const asked: object[] = [];
/** Its streams answer each message with an empty response, its ranges fail in the middle. */
const target: RpcTarget = {
  unary: () => Promise.resolve({ kvs: new FailingList(), more: false, count: 2 }),
  stream: (_method, sink): StreamHandler => ({
    onMessage: (message) => {
      asked.push(message);
      sink.send(WatchResponse.create({ created: true }));
    },
    onHalfClose: () => undefined,
    onDrain: () => undefined,
    onClose: () => undefined,
  }),
};

describe.each(WAYS)('a JSON stream at a %s port', (way) => {
  it('accepts objects over several lines and several on one, and ends with an error when the server stops', async () => {
    const { url, member } = await openWay(way, target);
    const create = { create_request: { key: 'YQ==' } };
    const body = JSON.stringify(create, null, 2) + JSON.stringify(create);
    const answer = await fetch(`${url}/v3/watch`, { method: 'POST', body });
    expect(asked.splice(0)).toHaveLength(2);
    await member.close();
    const lines = (await answer.text()).trim().split('\n');
    const last = JSON.parse(lines.pop() as string);
    expect(last).toMatchObject({ error: { grpc_code: 14, message: 'etcdserver: server stopped' } });
    expect(lines).toHaveLength(2);
  });
});

it.each(WAYS)(
  'a JSON answer that fails in the middle ends at once at a %s port, and not as if it were whole',
  async (way) => {
    const { url } = await openWay(way, target);
    const asking = fetch(`${url}/v3/kv/range`, { method: 'POST', body: '{"key":"YQ=="}' });
    // A forwarding port that has got nothing of the answer yet reports the loss itself.
    const read = (answer: Response) => (answer.status === 503 ? Promise.reject(new Error('lost')) : answer.text());
    await expect(asking.then(read)).rejects.toThrow();
  },
);

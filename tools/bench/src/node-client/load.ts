/** A process that sends puts and gets to one endpoint with one client, and prints its CPU time for each, in µs. */
import { Client } from '@understudy/client';
import { Etcd3 } from 'etcd3';

const IN_FLIGHT = 100;
const VALUE = Buffer.alloc(256, 'v');

type Call = (key: string) => Promise<unknown>;

const [side, endpoint = '', requests] = process.argv.slice(2);

function connect(): { put: Call; get: Call; close(): unknown } {
  if (side === 'etcd3') {
    const client = new Etcd3({ hosts: endpoint });
    return {
      put: (key) => client.put(key).value(VALUE).exec(),
      get: (key) => client.get(key).buffer(),
      close: () => client.close(),
    };
  }
  const client = new Client({ endpoints: [endpoint] });
  return { put: (key) => client.put(key, VALUE), get: (key) => client.get(key), close: () => client.close() };
}

async function send(call: Call, count: number): Promise<void> {
  let left = count;
  const sender = async (_: unknown, index: number): Promise<void> => {
    while (left-- > 0) await call(`key/${index}`);
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, sender));
}

async function cpuOf(call: Call, count: number): Promise<number> {
  await send(call, count / 2);
  const before = process.cpuUsage();
  await send(call, count);
  const { user, system } = process.cpuUsage(before);
  return (user + system) / count;
}

const { put, get, close } = connect();
console.log(JSON.stringify({ put: await cpuOf(put, Number(requests)), get: await cpuOf(get, Number(requests)) }));
await close();

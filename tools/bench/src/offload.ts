/** What an operation costs the leader's event loop if all clients use the leader, a standby or a reader. */
import { startForwarder } from './forward/forwarder.js';
import type { Endpoint } from './measure.js';
import type { Run, Shape } from './pairs.js';
import { addReader } from './readers.js';
import { FAN_OUT, OBJECTS, SMALL_BYTES } from './shapes.js';

const KEYS = 5000;
const MANY = { clients: 1000, connections: 100, seconds: 4, keys: KEYS } as const;
const PUTS = { ...MANY, op: 'put', firstKey: KEYS, valueBytes: SMALL_BYTES } as const;
const READS = {
  get: { ...MANY, op: 'get', firstKey: KEYS, keys: 1 },
  'page of 500 values of 3 kB': { op: 'list', clients: 4, connections: 4, seconds: 3, keys: KEYS - 500 },
  event: { ...FAN_OUT, perSecond: 50, requests: 150 },
} as const satisfies Record<string, Shape>;

export async function offload(run: Run): Promise<void> {
  const add = async (name: string, { clientUrl }: Endpoint, shape: Shape, warmUp?: Partial<Shape>): Promise<void> => {
    const { eventLoopUs } = await run.warmLoad(name, { ...shape, endpoints: [clientUrl] }, warmUp);
    run.add(`${name}: the leader's event loop`, eventLoopUs, 'µs');
  };
  await run.fill(KEYS, OBJECTS.valueBytes);
  const leader = await run.cluster.leader();
  await add('put at the leader, without a reader', leader, PUTS, { seconds: 10 });
  const reader = await addReader(run.cluster, 'reader');
  await add('put at the leader', leader, PUTS);
  const standby = await startForwarder(run.cluster, [leader]);
  await add('put at the standby', standby, PUTS);
  for (const [name, shape] of Object.entries(READS)) {
    for (const [role, machine] of Object.entries({ leader, standby, reader }))
      await add(`${name} at the ${role}`, machine, shape);
  }
}

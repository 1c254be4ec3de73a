import { Client, compare, op } from '@understudy/client';

const client = new Client({ endpoints: ['127.0.0.1:2379'] });

// Write a key, and read it with the revision of its last change.
await client.put('config/theme', 'dark');
const { kv } = await client.get('config/theme');
console.log(kv?.text(), kv?.modRevision);

// Watch all keys under a prefix, and print the first change.
const watcher = client.watch({ prefix: 'config/' });
await watcher.started;
await client.put('config/theme', 'light');
for await (const event of watcher) {
  console.log(event.type, event.kv.keyText(), event.kv.text());
  break;
}

// Get a lease of 10 seconds, and keep renewing it. Its keys are deleted when it expires.
const lease = await client.lease.grant(10);
const keeper = client.lease.keepAlive(lease.id, { ttl: lease.ttl });
keeper.on('lost', (error) => console.error('step down:', error.message));

// Create the key "leader" with that lease, but only if it does not exist (its version is 0).
const { succeeded } = await client
  .txn()
  .when(compare.version('leader', '=', 0))
  .do(op.put('leader', 'me', { lease: lease.id }))
  .commit();
console.log(succeeded ? 'elected' : 'somebody else leads');

await client.close();

import { startServer } from '@understudy/server';

const server = await startServer({
  name: 'n1',
  dataDir: process.argv[2] ?? 'n1.understudy',
  // With port 0 the system chooses one; `server.clientUrls` and `server.peerUrls` have the result.
  listenClientUrls: ['http://127.0.0.1:0'],
  listenPeerUrls: ['http://127.0.0.1:0'],
  logger: console,
  logLevel: 'warn',
  routes: { '/hello': ({ query }) => ({ body: `hello, ${query.get('name')}` }) },
});
await Promise.race([server.joined, server.ended]);

const answer = await fetch(`${server.clientUrls[0]}/hello?name=you`);
console.log(await answer.text()); // hello, you

await server.stop();
const end = await server.ended;
console.log(end.kind === 'stopped' ? end.reason : end.error); // stopped

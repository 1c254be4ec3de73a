import { startServer } from '@understudy/server';

export async function embed(dataDir: string) {
  const server = await startServer({
    name: 'n1',
    dataDir,
    // With port 0 the system chooses one; `server.clientUrls` and `server.peerUrls` have the result.
    listenClientUrls: ['http://127.0.0.1:0'],
    listenPeerUrls: ['http://127.0.0.1:0'],
    logger: console,
    logLevel: 'warn',
    routes: { '/hello': ({ query }) => ({ body: `hello, ${query.get('name')}` }) },
  });
  void server.ended.then((end) => console.log(end.kind === 'stopped' ? end.reason : end.error));
  await Promise.race([server.joined, server.ended]);
  return server; // later: await server.stop()
}

/** Stands in for an initial member that tells the others that it is empty, and fails before it hears of their cluster. */
import { once } from 'node:events';
import { createServer } from 'node:http';

/** Answers at `peerUrl`, which has no TLS, until `during` ends. */
export async function answerAsEmpty<T>(peerUrl: string, during: () => Promise<T>, registration = ''): Promise<T> {
  const { hostname, port } = new URL(peerUrl);
  const headers = { 'understudy-cluster': 'none', 'understudy-founder': registration };
  const server = createServer((_, response) => response.writeHead(404, headers).end());
  await once(server.listen(Number(port), hostname), 'listening');
  return during().finally(() => server.close().closeAllConnections());
}

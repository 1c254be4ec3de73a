/**
 * A process that hosts many standbys. They are whole servers with ports and data directories, so the leader inspects them
 * as candidates for a vote. Arguments: COUNT URLS DIRECTORY. Prints a line when all are registered.
 */
import { join } from 'node:path';
import { startServer } from '@understudy/server';

const ANY_PORT = ['http://127.0.0.1:0'];
const STARTS_AT_ONCE = 20;

const [count = '', urls = '', directory = ''] = process.argv.slice(2);
const names = Array.from({ length: Number(count) }, (_, index) => `hosted-${index + 1}`);

async function startStandby(name: string): Promise<void> {
  const server = await startServer({
    name,
    dataDir: join(directory, name),
    join: urls.split(','),
    listenClientUrls: ANY_PORT,
    listenPeerUrls: ANY_PORT,
    logLevel: 'error',
  });
  await server.joined;
}

while (names.length > 0) await Promise.all(names.splice(0, STARTS_AT_ONCE).map(startStandby));
process.stdout.write(`registered ${count}\n`);

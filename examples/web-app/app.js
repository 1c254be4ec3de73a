// A box office that runs as several copies. It uses each thing that @understudy/embedded has.
import { createServer } from 'node:http';
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { join } from '@understudy/embedded';

const {
  PEERS,
  EXPECTED_COPIES = '3',
  CLUSTER_SECRET,
  CLUSTER_PORT,
  CLIENT_URL,
  PORT = '3000',
  NAME = hostname(),
} = process.env;

const cluster = await join({
  peers: PEERS,
  expectedCopies: Number(EXPECTED_COPIES),
  secret: CLUSTER_SECRET,
  // This demo may lose its data, and starts again by itself if most copies are gone. To keep the data, give a directory.
  dir: 'temporary',
  autoRecover: true,
  port: CLUSTER_PORT ? Number(CLUSTER_PORT) : undefined,
  clientUrl: CLIENT_URL,
});

const office = await cluster.value('office', { open: true, sold: 0, announcer: 'nobody' });

// One copy runs it, every ten seconds.
cluster.cron('report', '*/10 * * * * *', ({ due }) => {
  console.log(`${NAME} reports for ${due.toISOString()}: ${office.current.sold} sold`);
});

// One copy has this role until it goes.
cluster.lead('announcer', async () => {
  console.log(`${NAME} is the announcer`);
  await office.update((old) => ({ ...old, announcer: NAME }));
});

// One sale at a time, on all copies together.
async function sell({ token, signal }) {
  // Here a real app writes to its database, which refuses a token below the highest that it has seen.
  await sleep(100, undefined, { signal });
  // The update fails if this copy has lost the lock meanwhile.
  const { sold } = await office.update((old) => ({ ...old, sold: old.sold + 1 }));
  return [200, { ticket: sold, token, copy: NAME }];
}

const routes = {
  'GET /': () => [200, { copy: NAME, ...office.current }],
  'GET /ready': () => [cluster.ready ? 200 : 503, cluster.status()],
  'POST /tickets': () => (office.current.open ? cluster.lock('sale', sell) : [409, { error: 'the office is closed' }]),
  'POST /open': async () => [200, await office.update((old) => ({ ...old, open: true }))],
  'POST /close': async () => [200, await office.update((old) => ({ ...old, open: false }))],
};

async function answer({ method, url }) {
  try {
    return (await routes[`${method} ${url}`]?.()) ?? [404, { routes: Object.keys(routes) }];
  } catch (error) {
    return [503, { error: error.message }];
  }
}

const server = createServer(async (request, response) => {
  const [status, body] = await answer(request);
  response.writeHead(status, { 'content-type': 'application/json' }).end(`${JSON.stringify(body)}\n`);
}).listen(Number(PORT), process.env.HOST, () =>
  console.log(`${NAME} (process ${process.pid}) listens on port ${PORT}`),
);

for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => server.close(() => cluster.leave()));

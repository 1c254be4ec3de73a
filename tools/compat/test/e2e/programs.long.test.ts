/** Other people's programs keep working while every machine of their cluster is replaced. Only they are asked. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  LAST_RELEASE,
  lacks,
  lacksReleases,
  Machines,
  releasedServer,
  SERVER_BIN,
  seededRandom,
} from '@understudy/testbed';
import { beforeAll, describe, it, type TestContext } from 'vitest';
import { ApiServer, CERTIFICATE_NAME } from '../../src/programs/api-server.js';
import { Balancer } from '../../src/programs/balancer.js';
import { buildGoWorker, GoWorker } from '../../src/programs/go-worker.js';
import { Operator } from '../../src/programs/operator.js';
import { installPatroni, Patroni } from '../../src/programs/patroni.js';
import { LOGIN, type Program, ROUTE_NAMES, type Route } from '../../src/programs/program.js';
import { BALANCER_HOST, FIRST_MACHINES, Site } from '../../src/programs/site.js';
import { Trial } from '../../src/programs/trial.js';

interface Setup {
  readonly initFlags: readonly string[];
  /** Commands of `ctl` that give the programs access. */
  readonly access: readonly string[];
}

interface Scene {
  readonly site: Site;
  readonly operator: Operator;
  /** Starts each of these programs on each route. */
  start(...kinds: readonly (new (site: Site, route: Route) => Program)[]): Promise<void>;
}

const { user, password } = LOGIN;
const WITH_LOGIN: Setup = {
  initFlags: [],
  access: [
    `user add ${user}:${password}`,
    `role add ${user}`,
    `role grant-permission ${user} readwrite app/ --prefix`,
    `role grant-permission ${user} readwrite /service/ --prefix`,
    `user grant-role ${user} ${user}`,
  ],
};
const FOR_KUBERNETES: Setup = {
  initFlags: ['--kubernetes'],
  access: [`certificate ${CERTIFICATE_NAME}`],
};

/** Plays the scene on a new cluster of `server`, and expects no fault of a program. A failed test keeps all logs. */
async function tryPrograms(
  { expect, onTestFinished }: TestContext,
  { initFlags, access }: Setup,
  server: string,
  play: (scene: Scene) => Promise<void>,
): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'programs-'));
  const site = new Site(await Machines.create(BALANCER_HOST), directory, server);
  onTestFinished(async ({ task }) => {
    await site.close();
    if (task.result?.state !== 'fail') rmSync(directory, { recursive: true, force: true });
  });
  await site.bootstrap(...initFlags);
  for (const command of access) await site.ctl(...command.split(' '));
  const trial = new Trial();
  try {
    await play({
      site,
      operator: new Operator(site, new Balancer(site), trial),
      start: (...kinds) => trial.admit(kinds.flatMap((Kind) => ROUTE_NAMES.map((route) => new Kind(site, route)))),
    });
  } finally {
    console.log([`The logs are in ${directory}.`, ...trial.steps, ...trial.faults].join('\n'));
  }
  expect(trial.faults).toEqual([]);
}

const isMissing = lacks('go', 'python3', 'pg_ctlcluster', 'haproxy', 'kube-apiserver', 'ip', 'unshare', 'openssl');
const LONG_MS = 1_800_000;

describe.skipIf(isMissing)('with a list of hosts, HAProxy, or a local standby', { timeout: LONG_MS }, () => {
  beforeAll(() => Promise.all([installPatroni(), buildGoWorker()]), LONG_MS);

  it('Patroni keeps its primary, and Go workers keep their mutex and their watch', (context) =>
    tryPrograms(context, WITH_LOGIN, SERVER_BIN, async ({ operator, start }) => {
      await start(Patroni, GoWorker);
      await operator.replaceAll(seededRandom());
    }));

  it('kube-apiserver keeps serving writes and watches', (context) =>
    tryPrograms(context, FOR_KUBERNETES, SERVER_BIN, async ({ operator, start }) => {
      await start(ApiServer);
      await operator.replaceAll(seededRandom());
    }));

  it.skipIf(lacksReleases())('programs work through an upgrade from the last release', async (context) => {
    const last = await releasedServer(LAST_RELEASE);
    await tryPrograms(context, WITH_LOGIN, last, async ({ site, operator, start }) => {
      await start(GoWorker);
      await operator.addSpareLearner();
      site.server = SERVER_BIN;
      await operator.restartAll(site.running.filter((n) => n > FIRST_MACHINES.length));
      // JSON clients need only the standbys and the learner to be upgraded.
      await start(Patroni);
      await operator.restartAll([...FIRST_MACHINES]);
    });
  });
});

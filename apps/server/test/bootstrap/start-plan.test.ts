/** The plan of a start, from flags. The rules of a first start are in `bootstrap-decision.test.ts`. */
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type MemberPlan, planRestart, type StoredIdentity } from '@understudy/cluster/internal/bootstrap';
import { askCluster } from '@understudy/cluster/internal/peers';
import {
  bootstrapClusterId,
  bootstrapMemberId,
  type ClusterReport,
  formatId,
  type MemberView,
} from '@understudy/cluster/internal/tables';
import { afterEach, describe, expect, it } from 'vitest';
import { askUntilDecided } from '../../src/bootstrap/decide-start.js';
import { otherUrls } from '../../src/bootstrap/sources/flags.js';
import { parseCommandLine } from '../../src/config/command-line.js';
import { type Config, resolveConfig } from '../../src/config/config.js';
import { identityOptions } from '../../src/member/identity-options.js';

const URLS = { n1: 'http://a:1', n2: 'http://b:1', n3: 'http://c:1' };
const INITIAL = Object.entries(URLS).map(([name, url]) => `${name}=${url}`);
const TOKEN = 'understudy-cluster';
const IDS = Object.values(URLS).map((url) => bootstrapMemberId([url], TOKEN));
const CLUSTER = bootstrapClusterId(IDS, TOKEN);

function configOf(...flags: string[]): Config {
  const usual = ['--name=n1', `--listen-peer-urls=${URLS.n1}`, `--initial-cluster=${INITIAL.join(',')}`];
  const parsed = parseCommandLine([...usual, ...flags], {}, '0.0.0');
  if (parsed.kind !== 'run') throw new Error('not a run');
  return resolveConfig(parsed.flags, false);
}

const EXISTING = '--initial-cluster-state=existing';

function view(id: number, url: string, directoryId = ''): MemberView {
  return {
    id: formatId(id),
    name: '',
    peerUrls: [url],
    clientUrls: [],
    isLearner: false,
    directoryId,
    registration: '',
  };
}

const report = (members: MemberView[], clusterId = CLUSTER): ClusterReport => ({
  clusterId: formatId(clusterId),
  members,
  leaderId: '',
  appliedIndex: 1,
});
const WHOLE = [view(IDS[0] as number, URLS.n1), view(IDS[1] as number, URLS.n2, 'd2')];

/** Plans with the answers of one attempt after the other; the last one repeats. */
async function plan(
  config: Config,
  stored: StoredIdentity | null,
  ...answers: ClusterReport[][]
): Promise<MemberPlan & { pauses: number }> {
  let asked = 0;
  let pauses = 0;
  const ask = async (urls: readonly string[]) => {
    expect(urls).not.toContain(config.advertisePeerUrls[0]);
    asked += 1;
    return answers[Math.min(asked, answers.length) - 1] ?? [];
  };
  if (stored !== null) return { ...(await planRestart(ask, identityOptions(config), stored)), pauses };
  const pause = async (): Promise<void> => {
    pauses += 1;
  };
  const probe = async () => ({ machines: [], reports: await ask(otherUrls(config)) });
  const disk = { hasLog: false, standby: null, isUnused: false } as const;
  const planned = await askUntilDecided({ onWait: () => undefined, pause }, probe, disk, config);
  if (planned.kind === 'refuse') throw planned.error;
  if (!('memberId' in planned)) throw new Error(`the decision is to ${planned.kind}`);
  return { ...planned, pauses };
}

describe('a start without data, of a new cluster', () => {
  it('has the same members and ids on each of them', async () => {
    const first = await plan(configOf(), null);
    const second = await plan(configOf('--name=n2', `--listen-peer-urls=${URLS.n2}`), null);
    expect(first).toMatchObject({ kind: 'bootstrap', clusterId: CLUSTER, memberId: IDS[0] });
    expect(second.bootstrap).toEqual(first.bootstrap);
    expect(second.memberId).toBe(IDS[1]);
    expect(new Set(first.bootstrap.map(({ id }) => id))).toEqual(new Set(IDS));
  });

  it('has other cluster and member ids with another token', async () => {
    const other = await plan(configOf('--initial-cluster-token=other'), null);
    expect(other.clusterId).not.toBe(CLUSTER);
    expect(IDS).not.toContain(other.memberId);
  });
});

describe('a start without data, of a member that joins', () => {
  const joined = report([...WHOLE.slice(1), view(4, URLS.n1)]);

  it('takes its id, and the addresses of the others, from the cluster', async () => {
    expect(await plan(configOf(EXISTING), null, [joined])).toMatchObject({
      kind: 'join',
      memberId: 4,
      clusterId: CLUSTER,
      bootstrap: [],
      contacts: [
        { id: IDS[1], peerUrls: [URLS.n2] },
        { id: 4, peerUrls: [URLS.n1] },
      ],
    });
  });

  it('uses the report of a member that lists it, even if another lags behind', async () => {
    expect(await plan(configOf(EXISTING), null, [report(WHOLE.slice(1)), joined])).toMatchObject({ memberId: 4 });
    const later = await plan(configOf(EXISTING), null, [report(WHOLE.slice(1))], [joined]);
    expect(later).toMatchObject({ memberId: 4, pauses: 1 });
  });

  it('waits for an answer, and fails after a number of attempts', async () => {
    expect(await plan(configOf(EXISTING), null, [], [], [joined])).toMatchObject({ memberId: 4, pauses: 2 });
    await expect(plan(configOf(EXISTING), null, [])).rejects.toThrow(/none of http:\/\/b:1, http:\/\/c:1 answers/);
  });

  it('fails with the command that adds the member, if no member has its URLs', async () => {
    await expect(plan(configOf(EXISTING), null, [report(WHOLE.slice(1))])).rejects.toThrow(
      /no member with peer URLs http:\/\/a:1; run "member add n1 --peer-urls=http:\/\/a:1" first/,
    );
  });
});

describe('a start with data', () => {
  const stored = { memberId: 4, clusterId: CLUSTER, formerClusterId: 0 };

  it('keeps its member id, whatever --initial-cluster says', async () => {
    for (const flags of [[], [EXISTING]]) {
      expect(await plan(configOf(...flags), stored)).toMatchObject({
        kind: 'restart',
        memberId: 4,
        clusterId: CLUSTER,
        bootstrap: [],
      });
    }
  });

  it('keeps its member id with another URL, name or token', async () => {
    const moved = { advertisePeerUrls: ['http://a:9'] };
    for (const change of [
      moved,
      { name: 'n9' },
      { ...moved, initialCluster: [{ name: 'n1', peerUrls: ['http://a:9'] }] },
    ]) {
      expect(await plan({ ...configOf(), ...change }, stored)).toMatchObject({ kind: 'restart', memberId: 4 });
    }
    expect(await plan(configOf('--initial-cluster-token=other'), stored)).toMatchObject({ kind: 'restart' });
  });

  it('asks the others at their last known URLs too', async () => {
    const asked: (readonly string[])[] = [];
    const ask = async (urls: readonly string[]) => {
      asked.push(urls);
      return [];
    };
    const known = [4, 5, 6].map((id) => ({ id, peerUrls: [id === 5 ? URLS.n2 : `http://moved${id}:1`] }));
    await planRestart(ask, identityOptions(configOf()), stored, known);
    expect(asked).toEqual([[URLS.n2, URLS.n3, 'http://moved6:1']]);
  });

  it('restarts even if all that answer belong to another cluster', async () => {
    expect(await plan(configOf(), stored, [report(WHOLE, 77)])).toMatchObject({ kind: 'restart', contacts: [] });
    // Another machine has the address of a former member.
    expect(await plan(configOf(), stored, [report(WHOLE, 77), report(WHOLE)])).toMatchObject({ kind: 'restart' });
  });

  it('ignores the members of its former cluster after --force-new-cluster', async () => {
    const forced = { ...stored, clusterId: 78, formerClusterId: 77 };
    expect(await plan(configOf(), forced, [report(WHOLE, 77)])).toMatchObject({
      kind: 'restart',
      clusterId: 78,
      contacts: [],
    });
  });
});

describe('asking the others', () => {
  const servers: Server[] = [];
  afterEach(() => {
    for (const server of servers.splice(0)) {
      server.closeAllConnections();
      server.close();
    }
  });

  async function serve(listener: RequestListener): Promise<string> {
    const server = createServer(listener);
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  it('returns their reports in the order of the URLs', async () => {
    const answering = (answer: ClusterReport) =>
      serve(({ url }, response) => response.end(url === '/members' ? JSON.stringify(answer) : ''));
    const [first, second] = [report(WHOLE), report([], 77)];
    expect(await askCluster([await answering(first), await answering(second)])).toEqual([first, second]);
  });

  const useless: readonly [string, RequestListener][] = [
    ['503', (_request, response) => void response.writeHead(503).end(JSON.stringify(report(WHOLE)))],
    ['no JSON', (_request, response) => void response.end('<html>')],
    ['another shape', (_request, response) => void response.end('{"clusterId":"0000000000000001","members":[null]}')],
    [
      'an id that no member has',
      (_request, response) => void response.end('{"clusterId":"ffffffffffffffff","members":[]}'),
    ],
    ['a redirect', (_request, response) => void response.writeHead(302, { location: '/members' }).end()],
    ['nothing at all', () => undefined],
    ['a broken answer', (_request, response) => void response.destroy()],
    [
      'an answer without end',
      (_request, response) => {
        const more = (): void => {
          while (!response.destroyed && response.write('x'.repeat(65_536)));
        };
        response.on('drain', more);
        more();
      },
    ],
  ];
  it.each(useless)('ignores %s', async (_what, listener) => {
    expect(await askCluster([await serve(listener), 'http://127.0.0.1:1'], undefined, 300)).toEqual([]);
  });
});

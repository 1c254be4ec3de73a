/** A machine that joins without client flags serves other hosts only if the voters do. */
import { lacks, reportLack, waitUntil, whyNoMachines } from '@understudy/testbed';
import { describe, expect, it } from 'vitest';
import { LateSite } from './late-site.js';

const whyNot = await whyNoMachines();
if (whyNot !== undefined) reportLack('what needs namespaces of users and networks');

const JOIN = ['--name=n2', '--join=http://10.0.0.1:2380', '--standby-mode=forward'];
const VOTER = ['--name=n1', '--listen-peer-urls=http://10.0.0.1:2380', '--policy=activeSize=1 stabilizationTime=200ms'];

const skips = whyNot !== undefined || lacks('ip');

/** What a read at n2 gives on this machine: the HTTP status, or `closed`. */
async function readOn(site: LateSite, n: number): Promise<string> {
  const url = `http://${n === 2 ? '127.0.0.1' : '10.0.0.2'}:2379/v3/kv/range`;
  const read = `http.request('${url}', { method: 'POST', agent: false }, (answer) => console.log('%s', answer.resume().statusCode))
    .on('error', () => console.log('closed')).end('{"key":"aw=="}')`;
  return (await site.at(n).run(process.execPath, '-e', read)).trim();
}

describe.skipIf(skips)('a default client port', { tags: ['slow'], timeout: 180_000 }, () => {
  it.each([
    ['localhost', '127.0.0.1', 'closed'],
    ['10.0.0.1', '10.0.0.2', '200'],
  ])(
    'beside a voter at %s is published at %s, also as a member and after a restart',
    async (host, published, fromAfar) => {
      const site = await LateSite.open(2);
      const [voter, joiner] = [site.at(1), site.at(2)];
      const ctl = (...args: string[]) => site.ctl(`--endpoints=${host}:2379`, ...args);
      const expectPublished = (list: string) =>
        waitUntil('n2 is listed', async () => (await ctl(list, 'list')).includes(`http://${published}:2379`), 60_000);
      const expectServed = async (): Promise<void> => {
        await waitUntil('n2 serves its own host', async () => (await readOn(site, 2)) === '200', 60_000);
        expect(await readOn(site, 1)).toBe(fromAfar);
      };
      // It starts before its cluster, and says so to everybody.
      joiner.start(...JOIN);
      await waitUntil('n2 answers', async () => (await readOn(site, 1)) === '503', 60_000);
      voter.start(...VOTER, `--listen-client-urls=http://${host}:2379`);
      await joiner.joined();
      await expectPublished('standby');
      expect(await readOn(site, 1)).toBe(fromAfar);

      await ctl('policy', 'set', 'activeSize=2');
      await expectPublished('member');
      await expectServed();

      await joiner.stop();
      joiner.start(...JOIN);
      await expectServed();
    },
  );
});

it.skipIf(skips)(
  'a member that an operator has added beside a voter on loopback serves only its own host',
  { tags: ['slow'], timeout: 180_000 },
  async () => {
    const site = await LateSite.open(2);
    site.at(1).start(...VOTER);
    await site.at(1).joined();
    await site.ctl('member', 'add', 'n2', '--learner', '--peer-urls=http://10.0.0.2:2380');
    site.at(2).start(...JOIN);
    await site.at(2).joined();
    expect([await readOn(site, 1), await readOn(site, 2)]).toEqual(['closed', expect.stringMatching(/^\d+$/)]);
  },
);

/** The network or DNS comes after the servers. The only right outcomes are the old data, or a wait that says why. */
import { lacks, reportLack, waitUntil, whyNoMachines } from '@understudy/testbed';
import { describe, expect, it } from 'vitest';
import { LateSite } from './late-site.js';

const whyNot = await whyNoMachines();
if (whyNot !== undefined) reportLack('what needs namespaces of users and networks');

const LISTED = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
const ALL = [...LISTED, '10.0.0.4'];
const NAMES = [1, 2, 3].map((n) => `db${n}.example.test`);
const RECORDS = [...NAMES.map((name, at) => `10.0.0.${at + 1} ${name}`), '10.0.0.4 n4.example.test n4'];

/** n4 votes, although only the others are listed. */
async function fourVoters(): Promise<LateSite> {
  const site = await LateSite.open(4);
  await site.init(LISTED.join());
  await site.deploy();
  await site.ctl(site.folderFlag, 'policy', 'set', 'activeSize=4', 'stabilizationTime=200ms');
  await waitUntil('n4 votes', async () => /n4\s+voter/.test(await site.ctl(site.folderFlag, 'status')));
  return site;
}

describe.skipIf(whyNot !== undefined || lacks('ip'))('with a late network', { timeout: 600_000 }, () => {
  it('machines keep their addresses through power cuts, with one interface and with two', async () => {
    const site = await fourVoters();
    for (const hasPublicInterface of [false, true]) {
      await site.each((one) => one.stop());
      await site.each((one) => one.address('delete'));
      if (hasPublicInterface) await site.each((one) => one.addPublicInterface());
      await site.each((one) => one.start(site.folderFlag));
      await site.each((one) => one.waits(new RegExp(`last ran at 10.0.0.${one.n},`)));
      await site.each((one) => one.address('add'));
      await site.each((one) => one.joined());
      await site.serves(ALL);
      await site.each(async (one) => expect(await one.listening()).toEqual([`10.0.0.${one.n}`, '127.0.0.1']));
    }
  });

  it('a first start waits, can be stopped, and then makes the cluster', async () => {
    const site = await LateSite.open(4);
    await site.init(LISTED.join());
    await site.each((one) => one.address('delete'));
    for (const n of [2, 4]) await site.at(n).addPublicInterface();
    await site.each((one) => one.start(site.folderFlag));
    await site.each((one) => one.waits(/reaches none of 10.0.0.1, 10.0.0.2, 10.0.0.3/));
    expect(await site.at(2).server.end('SIGTERM')).toEqual({ code: 0, signal: null });
    site.at(2).start(site.folderFlag);
    await site.each((one) => one.address('add'));
    await site.ctl(site.folderFlag, 'bootstrap');
    await site.each((one) => one.joined());
    await waitUntil('the key is written', () => site.ctl(site.folderFlag, 'put', 'hello', 'world'));
    await site.serves(ALL);
  });

  it('machines keep their names, and an unlisted one is reached by its own', async () => {
    const site = await LateSite.open(4);
    await site.each((one) => one.resolves(...RECORDS));
    await site.init(NAMES.join());
    await site.deploy();
    for (const name of ['n4', 'n4.example.test']) expect(await site.call(name)).toContain('etcdserver');
    expect(await site.at(4).listening()).toEqual(['10.0.0.4', '127.0.0.1']);

    await site.each((one) => one.stop());
    await site.each((one) => one.resolves());
    await site.each((one) => one.start(site.folderFlag));
    for (const n of [1, 2, 3]) await site.at(n).waits(new RegExp(`name db${n}.example.test does not resolve`));
    await site.each((one) => one.resolves(...RECORDS));
    await site.each((one) => one.joined());
    await site.serves([...NAMES, '10.0.0.4']);
  });

  it('a machine whose name means loopback to itself gets its late address into its certificate', async () => {
    const site = await LateSite.open(1);
    const machine = site.at(1);
    machine.resolves('127.0.1.1 n1');
    await site.init('n1');
    await site.deploy();
    await machine.stop();
    await machine.address('delete');
    machine.start(site.folderFlag);
    await machine.joined();
    await machine.address('add');
    await waitUntil('the certificate has the address', () => site.call('10.0.0.1'));
  });

  it('machines keep their IPv6 addresses, which cannot be bound at first', async () => {
    const site = await LateSite.open(2);
    const change = (verb: string) => site.each((one) => one.shell(`ip address ${verb} fd00::${one.n}/64 dev eth0`));
    await change('add');
    await site.init('fd00::1');
    await site.deploy();
    await site.each((one) => one.stop());
    await change('delete');
    await site.each((one) => one.start(site.folderFlag));
    await site.each((one) => one.waits(/last ran at \[fd00::/));
    await change('add');
    await site.each((one) => one.joined());
    await site.serves(['[fd00::1]', '[fd00::2]']);
  });

  it('a real change of address moves a machine after a minute, but never to an interface that leads nowhere', async () => {
    const site = await fourVoters();
    await site.ctl(site.folderFlag, 'pause');
    const [late, listed, unlisted] = [site.at(2), site.at(3), site.at(4)];
    for (const one of [late, listed, unlisted]) {
      await one.stop();
      await one.address('delete');
      await (one === late ? one.addPublicInterface() : one.shell(`ip address add 10.0.0.1${one.n}/24 dev eth0`));
      one.start(site.folderFlag);
      await one.waits(/After 60 seconds/);
    }
    await Promise.all([listed.joined(), unlisted.joined()]);
    await site.serves(['10.0.0.1', '10.0.0.2', '10.0.0.13', '10.0.0.14']);
    expect(await late.listening()).toEqual([]);
    await late.address('add');
    await late.joined();
  });

  it('a machine in another subnet starts as soon as a listed one answers, and keeps its address without a route', async () => {
    const site = await LateSite.open(2);
    const [voter, standby] = [site.at(1), site.at(2)];
    await site.init('10.0.0.1');
    await standby.address('delete');
    await standby.addPublicInterface();
    await standby.shell('ip address add 10.0.1.2/24 dev eth0');
    const route = (verb: string) => standby.shell(`ip route ${verb} 10.0.0.0/24 dev eth0 src 10.0.1.2`);
    await voter.shell('ip route add 10.0.1.0/24 dev eth0');
    await route('add');
    await site.deploy();
    await standby.stop();
    await route('delete');
    standby.start(site.folderFlag);
    await expect.poll(() => standby.listening()).toEqual(['10.0.1.2', '127.0.0.1']);
    await route('add');
    await standby.joined();
    await site.serves(['10.0.0.1', '10.0.1.2']);
  });

  it('a machine with --join waits for its address and for the name, and takes a new address at once', async () => {
    const site = await LateSite.open(2);
    const [first, joining] = [site.at(1), site.at(2)];
    first.start('--name=n1', '--listen-peer-urls=http://10.0.0.1:2380', '--listen-client-urls=http://10.0.0.1:2379');
    const start = () => joining.start('--name=n2', '--join=http://db1.example.test:2380');
    const startsAt = async (address: string): Promise<void> => {
      await joining.joined();
      expect(await joining.listening()).toEqual([address, '127.0.0.1']);
      await joining.stop();
    };
    start();
    await joining.waits(/no route to db1.example.test, or finds no such host/);
    joining.resolves(...RECORDS);
    await startsAt('10.0.0.2');

    await joining.address('delete');
    await joining.addPublicInterface();
    start();
    await joining.waits(/answers at this machine's address 192.168.0.2/);
    await joining.address('add');
    await startsAt('10.0.0.2');

    await joining.address('delete');
    await joining.shell('ip address add 10.0.0.12/24 dev eth0');
    start();
    await startsAt('10.0.0.12');
    expect(joining.output).not.toContain('waiting for the network');
  });

  it('a floating address is served only with --listen-client-urls', async () => {
    const site = await LateSite.open(1);
    const machine = site.at(1);
    await site.init('10.0.0.1', '--cert-hosts=10.0.0.100');
    await machine.shell('ip address add 10.0.0.100/32 dev eth0');
    await site.deploy();
    expect(await machine.listening()).toEqual(['10.0.0.1', '127.0.0.1']);
    await machine.stop();
    machine.start(site.folderFlag, '--listen-client-urls=https://0.0.0.0:2379');
    await site.serves(['10.0.0.1']);
    expect(await site.call('10.0.0.100')).toContain('etcdserver');
  });
});

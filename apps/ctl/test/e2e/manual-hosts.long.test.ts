// The guide's cluster on booted hosts, through power cuts, late networks, failovers and reinstalls. The only right
// outcomes are the old data, and a wait that says why.
import { seededRandom, shuffled, sized, waitUntil } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { deploy, describeManual, Operator, read, START_VOTERS, VOTER_NAMES, withFolder } from './manual.js';

/** The listed machines may all be gone. */
const ASK_N4 = 'export UNDERSTUDYCTL_ENDPOINTS=10.0.0.4:2379\n';
const OWN_COPY = 'ctl --endpoints 127.0.0.1:2379 get hello';

async function hasOldData(operator: Operator, n: number): Promise<void> {
  await operator.isReady(n);
  await waitUntil(`n${n} answers`, async () => (await operator.attempt(n, OWN_COPY)).code === 0);
  expect(await operator.run(n, OWN_COPY)).toBe('hello\nworld\n');
}

async function waitsBecause(operator: Operator, n: number, reason: RegExp): Promise<void> {
  await operator.sees(n, reason, 'sudo journalctl --boot --unit understudy');
  expect((await operator.attempt(n, 'systemctl is-active understudy')).stdout).toBe('activating\n');
}

/** Three voters and standbys, with one key. */
async function cluster(hosts: readonly number[]): Promise<Operator> {
  const operator = await withFolder(hosts.length);
  await deploy(operator, hosts);
  await operator.run(1, 'ctl put hello world; ctl policy set failoverAfter=3s');
  return operator;
}

/** Switches a voter off, and waits until a standby has replaced it. */
async function lose(operator: Operator, n: number, { removes = true } = {}): Promise<void> {
  await operator.host(n).erase();
  await operator.sees(4, new RegExp(`^((?!n${n})n\\d\\s){3}$`), ASK_N4 + VOTER_NAMES);
  if (removes) await operator.attempt(4, `${ASK_N4}ctl member remove n${n}`);
}

async function reinstall(operator: Operator, hosts: readonly number[]): Promise<void> {
  await Promise.all(hosts.map((n) => operator.host(n).erase()));
  await Promise.all(hosts.map((n) => operator.host(n).boot()));
  await operator.follow(START_VOTERS, { on: hosts, waits: true });
}

const random = seededRandom();

describeManual('hosts that boot', () => {
  it.for([
    { late: 'the network', byName: false, hasSecondInterface: false },
    { late: 'one of two interfaces', byName: false, hasSecondInterface: true },
    { late: 'name resolution', byName: true, hasSecondInterface: false },
  ])('comes back from a power cut of all hosts, with $late coming late', async ({ byName, hasSecondInterface }) => {
    const hosts = [1, 2, 3, 4];
    const operator = await Operator.ofHosts(4);
    const onAll = (script: (n: number) => string) =>
      Promise.all(hosts.map((n) => operator.run(n, `sudo sh -ec '${script(n)}'`)));
    const names = 'for n in 1 2 3; do echo 10.0.0.$n db$n.example; done > /etc/hosts';
    const init = read('machines.md', 'Make the cluster folder')().commands;
    await onAll(() => names);
    await operator.follow(byName ? init.replace(/10\.0\.0\.(\d)/g, 'db$1.example') : init);
    await deploy(operator, hosts);
    await operator.run(1, 'ctl put hello world');
    await operator.sees(1, /Healthy.*n4 +standby +ready/s);
    const members = await operator.run(1, 'ctl member list');
    if (byName) await onAll(() => ': > /etc/hosts');

    await Promise.all(hosts.map((n) => operator.host(n).cutPower()));
    for (const n of hosts) {
      if (!byName) await operator.configureNetwork(n, 'ip address flush dev eth0');
      if (!hasSecondInterface) continue;
      await operator.configureNetwork(
        n,
        `ip link add eth1 up type veth peer name end1; ip link set end1 up
        ip address add 192.0.2.${n}/24 dev eth1; ip route add default via 192.0.2.254`,
      );
    }
    // A boot ends although the service waits.
    await Promise.all(hosts.map((n) => operator.host(n).boot()));
    for (const n of [1, 2, 3]) await waitsBecause(operator, n, /wait/);

    if (byName) await onAll(() => names);
    else for (const n of hosts) await operator.configureNetwork(n, `ip address add 10.0.0.${n}/24 dev eth0`);
    for (const n of hosts) await hasOldData(operator, n);
    await operator.sees(1, /Healthy.*n4 +standby +ready/s);
    expect(await operator.run(1, 'ctl member list')).toBe(members);
  });

  it('lets the first machines wait if all were replaced and reinstalled, and takes them back after the remedy', async () => {
    const operator = await cluster([1, 2, 3, 4, 5, 6]);
    for (const n of [1, 2, 3]) await lose(operator, n);
    await reinstall(operator, [1, 2, 3]);
    for (const n of [1, 2, 3]) await waitsBecause(operator, n, /10\.0\.0\.[456].*has called as a member.*machines/);

    const status = await operator.run(4, 'ctl status --all');
    const [line] = /machines: \[.*?\]/s.exec(status.replace(/\s+/g, ' ')) ?? expect.fail(status);
    await operator.run(1, `sed -i 's/^machines:.*/${line}/' cluster/understudy.yaml`);
    await operator.copyFolder();
    await operator.follow(START_VOTERS, { on: [1, 2, 3] });
    for (const n of [1, 2, 3]) await hasOldData(operator, n);
    await operator.sees(1, /Healthy(.*\n +n[123] +standby){3}/s);
  });

  it.for(Array.from({ length: sized({ smallest: 1, full: 4 }) }, (_, round) => round))(
    'serves the old data or waits, after random failovers and reinstalls, round %d',
    async () => {
      const hosts = [1, 2, 3, 4, 5, 6];
      const operator = await cluster(hosts);
      const lost = shuffled([1, 2, 3], random).slice(0, Math.floor(random() * 4));
      for (const n of lost) await lose(operator, n, { removes: random() < 0.5 });
      // The cluster keeps its quorum: at most one of its voters is reinstalled.
      const voters = (await operator.run(4, ASK_N4 + VOTER_NAMES)).match(/\d/g)?.map(Number) ?? [];
      const kept = shuffled(voters, random).slice(1);
      const reinstalled = hosts.filter((n) => !kept.includes(n) && random() < 0.7);
      await reinstall(operator, reinstalled);

      for (const n of reinstalled) {
        const isReady = await waitUntil(
          `n${n} joins or says why not, after the loss of ${lost} and the reinstall of ${reinstalled}`,
          () => {
            const { output } = operator.server(n);
            if (output.includes('ready to serve')) return 'yes';
            return /"level":"warn".*machines/.test(output) && 'no';
          },
        );
        if (isReady === 'yes') await hasOldData(operator, n);
      }
      for (const n of kept) await hasOldData(operator, n);
      // By now, those that wait could have made a cluster.
      for (const n of reinstalled) {
        if (operator.server(n).output.includes('ready to serve')) await hasOldData(operator, n);
      }
    },
  );
});

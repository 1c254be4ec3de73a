// The guide's loop that reboots every machine, on booted hosts.
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { waitUntil } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { deploy, describeManual, type Operator, read, withFolder } from './manual.js';
import type { Ended } from './processes.js';

const ADMIN = 5;
/** The hosts have no ssh and no packages to upgrade. So this hands each reboot to the test, and waits for it. */
const SSH = `ssh() {
  case $2 in *shutdown*) echo "\${1#n} \${2%&&*}" > next; mv next asked; while [ -e asked ]; do sleep 0.1; done; esac
}`;
const PUTS = 'n=0; until [ -e done ]; do ctl put count $((n += 1)) >/dev/null; sleep 0.2; done; echo $n';

async function fourHosts(): Promise<Operator> {
  const operator = await withFolder(ADMIN);
  await deploy(operator, [1, 2, 3, 4]);
  await operator.sees(ADMIN, /Healthy.*n4 +standby +ready/s);
  return operator;
}

/** Runs the loop, and resolves with the hosts that it has rebooted. As with ssh, the loop does not wait for a boot. */
async function runLoop(operator: Operator, loop: string): Promise<Ended & { rebooted: number[] }> {
  const asked = join(operator.home(ADMIN), 'asked');
  const boots: Promise<number>[] = [];
  let ended: Ended | undefined;
  void operator.attempt(ADMIN, `${SSH}\n${loop}`).then((result) => (ended = result));
  for (;;) {
    await waitUntil('the loop asks for a reboot, or ends', () => existsSync(asked) || ended !== undefined);
    if (ended !== undefined) return { ...ended, rebooted: await Promise.all(boots) };
    const [n, ...stop] = readFileSync(asked, 'utf8').split(' ');
    const host = operator.host(Number(n));
    await operator.run(Number(n), stop.join(' '));
    rmSync(asked);
    boots.push(host.cutPower().then(() => host.boot().then(() => Number(n))));
  }
}

describeManual('reboots', () => {
  it('reboots four hosts, and no put fails', async () => {
    const operator = await fourHosts();
    const puts = operator.attempt(ADMIN, PUTS);
    const result = await runLoop(operator, read('upgrade.md', 'Reboot every machine')().commands);
    writeFileSync(join(operator.home(ADMIN), 'done'), '');
    expect(result).toMatchObject({ code: 0, rebooted: [1, 2, 3, 4] });
    expect(await puts).toMatchObject({ code: 0, stderr: '', stdout: expect.stringMatching(/^[1-9]/) });
  });

  it('reboots no host while another voter stays down', async () => {
    const operator = await fourHosts();
    await operator.run(ADMIN, 'ctl pause');
    await operator.host(3).cutPower();
    const loop = read('upgrade.md', 'Reboot every machine')().commands.replace('5m', '5s');
    const stderr = expect.stringContaining('Error: n1 may not stop: ');
    expect(await runLoop(operator, loop)).toMatchObject({ code: 1, rebooted: [], stderr });
  });
});

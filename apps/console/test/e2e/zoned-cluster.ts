/** Real processes in three zones, and where the page draws them. */
import { Client } from '@understudy/client';
import { freePorts, TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import type { Locator, Page } from 'playwright-core';

/** The ladder is climbed in a few seconds. */
export const QUICK_POLICY = '--policy=failoverAfter=2s stabilizationTime=2s standbySyncInterval=500ms';

const ZONES = ['a', 'b', 'c'];

/** The voters n1, n2 and n3, in the zones a, b and c. */
export function startZoned(...flags: string[]): Promise<TestCluster> {
  const machines = ZONES.map((zone, at) => ({ name: `n${at + 1}`, zone }));
  return startVoters(machines, flags);
}

export async function startVoters(machines: { name: string; zone: string }[], flags: string[]): Promise<TestCluster> {
  const cluster = await TestCluster.prepare({ voters: 0, flags });
  const urls = (await freePorts(2 * machines.length)).map((port) => `http://127.0.0.1:${port}`);
  const initial = `--initial-cluster=${machines.map(({ name }, at) => `${name}=${urls[2 * at + 1]}`)}`;
  const voters = machines.map(({ name, zone }, at) =>
    cluster.addMachine(name, urls[2 * at] as string, urls[2 * at + 1] as string, [initial, `--zone=${zone}`]),
  );
  for (const { process } of voters) process.start();
  // A page knows only the machines that have published their client URLs before it is loaded.
  const namesAll = async (url: string): Promise<boolean> => {
    const page = await (await fetch(`${url}/console`)).text();
    return cluster.endpoints.every((each) => page.includes(each));
  };
  const allNameAll = async (): Promise<boolean> => (await Promise.all(cluster.endpoints.map(namesAll))).every(Boolean);
  await waitUntil('voters that know each other', allNameAll).catch(async (error: unknown) => {
    await cluster.stop();
    throw error;
  });
  return cluster;
}

export async function startStandby(cluster: TestCluster, name: string, ...flags: string[]): Promise<TestMember> {
  const machine = await cluster.prepareMachine(name, flags);
  machine.process.start();
  return machine;
}

export function clientOf(cluster: TestCluster, password?: string): Client {
  const auth = password === undefined ? undefined : { user: 'root', password };
  return new Client({ endpoints: cluster.endpoints.slice(0, ZONES.length), auth }, { timeoutMs: 30_000 });
}

/** The machines that the ladder shows on a rung; with `name`, only that one. */
export function onRung(page: Page, rung: 'leader' | 'voter' | 'learner' | 'standby' | 'lost', name?: string): Locator {
  return page.locator(`[data-rung=${rung}] [data-machine${name === undefined ? '' : `=${JSON.stringify(name)}`}]`);
}

/** The text, at the top of the cluster view. */
export function condition(page: Page, text: string): Locator {
  return page.getByRole('region', { name: 'Condition' }).getByText(text).first();
}

export function headline(page: Page, text: string): Locator {
  return page.getByRole('heading', { name: text, exact: true });
}

/**
 * From now on the page notes the first time at which it has drawn each machine on each rung. The returned function reads
 * those times, in milliseconds since 1970, by texts such as `n1 leader`.
 */
export async function recordRungs(page: Page): Promise<() => Promise<Record<string, number>>> {
  const record = await page.evaluateHandle(() => {
    const times: Record<string, number> = {};
    new MutationObserver(() => {
      for (const machine of document.querySelectorAll('[data-machine]')) {
        const rung = machine.closest('[data-rung]')?.getAttribute('data-rung');
        times[`${machine.getAttribute('data-machine')} ${rung}`] ??= Date.now();
      }
    }).observe(document.body, { childList: true, subtree: true });
    return times;
  });
  return () => record.jsonValue();
}

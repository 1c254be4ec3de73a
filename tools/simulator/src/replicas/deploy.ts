/** A rolling deploy of the app's next version, paced by `ready({ forRollout: true })`. */
import { Violation } from '../violation.js';
import type { ReplicaMachine } from './fleet.js';
import type { Site } from './site.js';

const FOR_ROLLOUT = { forRollout: true, timeoutMs: 2_000 };

export async function deploy(site: Site): Promise<void> {
  const { fleet, history, random } = site;
  site.version++;
  for (const machine of random.shuffled(fleet.machines)) {
    const { starts } = machine;
    machine.app = site.appOf(machine.name);
    machine.stop();
    // A fault may restart the machine at any time.
    const isDown = (): boolean => !machine.running && machine.starts === starts;
    await site.expect('liveness', async () =>
      isDown() || machine.starts > starts ? null : `${machine.name} does not stop`,
    );
    if ((await isOverlooked(site, machine)) && isDown())
      throw new Violation('safe-rollout', `a second of three voters may stop while ${machine.name} is down`);
    machine.start();
    await site.expect('liveness', async () => {
      const answer = await site.ask(machine, (replica) => replica.ready(FOR_ROLLOUT));
      return answer instanceof Error ? `${machine.name} holds the rollout: ${answer.message}` : null;
    });
  }
  await site.expect('liveness', async () =>
    history.version === site.version ? null : `commands have version ${history.version}, not ${site.version}`,
  );
}

/** Whether another machine lets the rollout go on, although `stopped` is one of three voters. */
async function isOverlooked(site: Site, stopped: ReplicaMachine): Promise<boolean> {
  const other = site.random.pick(site.fleet.machines.filter((machine) => machine !== stopped));
  const listed = await site.ask(other, (replica) => replica.ready(FOR_ROLLOUT).then(() => replica.members.list()));
  if (listed instanceof Error) return false;
  const voters = listed.filter(({ role }) => role === 'voter');
  return voters.length === 3 && voters.some(({ url }) => url === stopped.url);
}

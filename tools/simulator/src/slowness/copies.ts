/** Rounds in which the data is copied over narrow links, for longer than the policy's timers. */
import type { Machine } from '../machines/machine.js';
import type { FleetSite } from '../runs/site.js';
import type { Clients } from './clients.js';
import { CopyScene, KB, LEARNER_STALL_MS } from './copy-scene.js';
import { COPY_KINDS, type CopyKind } from './plan.js';

/** For a failover's delays, and the leader's checks of a new voter. */
const STEPS_MS = 15_000;
const LARGE_BYTES = 8_000 * KB;
const SMALL_BYTES = 500 * KB;

/** `spare` is a follower that no client uses. */
type CopyRound = (scene: CopyScene, spare: Machine) => Promise<void>;

const ROUNDS: Readonly<Record<CopyKind, CopyRound>> = {
  /** The standby's link drops again and again, or only its link to the followers does, once. */
  async 'dropping-link'(scene, follower) {
    const { fleet, leader, random, standby } = scene;
    await scene.begin(LARGE_BYTES, 'snapshot');
    const link = scene.narrow('to', standby, random.integer(120, 200) * KB, random.pick([100, 500]));
    const copyMs = (1000 * scene.bytes) / link.bytesPerSecond;
    scene.protect(standby, link);
    await scene.loseFollower(follower);
    if (random.chance(0.5)) {
      const firstMs = random.integer(0, 16_000);
      for (let outage = 0; outage < 20; outage++) scene.drop(standby, fleet.machines, firstMs + outage * 16_000, 4_000);
    } else {
      const followers = scene.voters.filter((voter) => voter !== leader);
      scene.drop(standby, followers, random.between(0.3, 0.9) * copyMs, random.integer(4_000, 10_000));
    }
    await scene.expectCopied(standby, 2 * copyMs + STEPS_MS);
  },

  /** A voter fails while distant learners and readers copy. */
  async 'other-copies'(scene, follower) {
    const { fleet, random, standby } = scene;
    await scene.begin(LARGE_BYTES / 2, random.pick(['snapshot', 'snapshot', 'log']));
    const distant: Machine[] = [];
    let copiesMs = 0;
    for (let count = random.integer(1, 3); count > 0; count--) {
      const machine = await scene.add(random.pick(['learner', 'reader']));
      const link = scene.narrow('to', machine, random.integer(100, 150) * KB, 100);
      scene.protect(machine, link);
      distant.push(machine);
      copiesMs += (1000 * scene.bytes) / link.bytesPerSecond;
    }
    await fleet.run(random.integer(1_000, 8_000));
    await scene.expectVoter('tolerance-in-time', standby, 2 * (await scene.loseFollower(follower)));
    for (const machine of distant) await scene.expectCopied(machine, 2 * copiesMs);
  },

  /** Clients write more than the first standby's link carries, evenly or in bursts. A second standby is fast. */
  async 'outpaced-learner'(scene, follower) {
    const { fleet, random, standby } = scene;
    await scene.begin(SMALL_BYTES, random.pick(['snapshot', 'log']));
    scene.narrow('to', standby, 100 * KB, 100);
    if (random.chance(0.5)) scene.write(200 * KB);
    else
      for (let at = 0; at < 20; at++)
        fleet.clock.after(at * 8_000, () => fleet.clock.after(4_000, scene.write(400 * KB)));
    await scene.loseFollower(follower);
    await fleet.until('the standby is activated', STEPS_MS, () => fleet.learners.includes(standby.name));
    const [fast] = fleet.add(1) as [Machine];
    fast.start();
    const copyMs = (1000 * (SMALL_BYTES + 4_000 * KB)) / (100 * KB);
    await scene.expectVoter('slow-learner-replaced', fast, copyMs + 3 * LEARNER_STALL_MS + STEPS_MS);
  },

  /** The same with no other standby, and with writes that end. */
  async 'write-burst'(scene, follower) {
    const { fleet, random, standby } = scene;
    await scene.begin(SMALL_BYTES, 'snapshot');
    const link = scene.narrow('to', standby, 100 * KB, 100);
    await scene.loseFollower(follower);
    await fleet.until('the standby is a member', STEPS_MS, () => standby.peer !== null);
    const { memberId } = standby;
    const burstMs = random.pick([0.5, 3]) * LEARNER_STALL_MS;
    const stop = scene.write(2 * link.bytesPerSecond);
    await fleet.run(burstMs);
    if (burstMs > LEARNER_STALL_MS)
      await scene.expect('slow-learner-named', 1_000, 'no alarm names it', () => scene.isCalledStalled(standby));
    stop();
    await scene.expect('slow-learner-kept', 2 * burstMs + STEPS_MS, 'it does not vote', () =>
      fleet.leading.state.confState.voters.includes(memberId),
    );
  },

  /** Every voter sends through a narrow link with a long queue. A new or a returning voter needs the data. */
  async 'narrow-uplinks'(scene, follower) {
    const { fleet, random, standby } = scene;
    const returns = random.chance(0.3);
    if (returns) {
      await fleet.set('failoverAfter=10m');
      follower.kill();
    }
    await scene.begin(LARGE_BYTES, random.pick(['snapshot', 'log']));
    const bytesPerSecond = random.integer(200, 600) * KB;
    for (const voter of scene.voters) scene.narrow('from', voter, bytesPerSecond, random.pick([1_000, 2_000, 4_000]));
    if (returns) follower.start();
    else await scene.loseFollower(follower);
    await scene.expectCopied(returns ? follower : standby, (2000 * scene.bytes) / bytesPerSecond + STEPS_MS);
  },
};

export function isCopyKind(kind: string): kind is CopyKind {
  return COPY_KINDS.some((one) => one === kind);
}

export async function copyOverNarrowLinks(
  site: FleetSite & { readonly clients: Clients },
  kind: CopyKind,
): Promise<void> {
  const { clients, fleet, random } = site;
  const scene = new CopyScene(fleet, random, clients.client);
  const spare = random.pick(scene.voters.filter((voter) => voter !== scene.leader));
  clients.connect(scene.voters.map((voter) => (voter === spare ? scene.leader : voter)));
  // The calls that are on their way to the spare follower end.
  await fleet.run(1_000);
  site.injected(kind, `${spare.name} fails`);
  await ROUNDS[kind](scene, spare);
}

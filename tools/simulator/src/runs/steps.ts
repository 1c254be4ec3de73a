/** The runner of simulations that are a list of steps. A step acts or checks, and ends the run if it throws. */
import { Random } from '../random.js';
import { Violation, violationOf } from '../violation.js';
import type { AnyPlan, PlannedRound, Simulator } from './simulator.js';
import type { BaseSite, FleetSite } from './site.js';

type Step<Site> = (site: Site) => unknown;

export function simulatorOf<Plan extends AnyPlan, Site extends BaseSite>(
  planOf: (seed: number) => Plan,
  Site: new (plan: Plan) => Site,
  steps: readonly Step<NoInfer<Site>>[],
): Simulator<Plan> {
  return {
    planOf,
    async run(plan, trace = null) {
      const site = new Site(plan);
      site.trace = trace;
      site.tell(JSON.stringify(plan.setup));
      const play = async (): Promise<void> => {
        for (const step of steps) await step(site);
      };
      const broken = await site.simulate(play).then(() => null, violationOf);
      const { clock, counted, faults, totals } = site;
      return {
        seed: plan.setup.seed,
        violation: broken && { invariant: broken.invariant, message: broken.message },
        hash: (clock.events * 31 + totals.operations) >>> 0,
        simulatedMs: clock.now,
        events: clock.events,
        ...totals,
        faults,
        counted,
      };
    },
  };
}

/** A step that takes these steps in each round of the plan. */
export function eachRound<Site extends BaseSite, Round extends PlannedRound>(
  ...steps: readonly ((site: Site, round: Round) => unknown)[]
): Step<Site & { readonly plan: { readonly faults: readonly Round[] } }> {
  return async (site) => {
    const rounds: readonly Round[] = site.plan.faults;
    for (const round of rounds) {
      const { at, seed, ...subjects } = round;
      const title = `round ${at} (${Object.values(subjects).flat().join(', ')})`;
      site.tell(title);
      site.random = Random.of(seed, 'round');
      try {
        for (const step of steps) await step(site, round);
      } catch (error) {
        const { invariant, message } = violationOf(error as Error);
        throw new Violation(invariant, `${title}: ${message}`);
      }
    }
  };
}

/** A step that adds the servers' changes of role to the trace. */
export function traceServers(site: FleetSite): void {
  const { fleet } = site;
  fleet.on('ends', ({ name }, why) => site.tell(`${name} exits: ${why}`));
  fleet.on('peer', ({ clusterId, member, node }) => {
    const { name } = member.config;
    site.tell(`${name} is a member of ${clusterId}`);
    node.on('leader-change', ({ leader, term }) => {
      site.tell(`${name}: ${leader === 0 ? 'nobody' : fleet.member(leader)?.name} leads in term ${term}`);
    });
  });
  fleet.on('configuration', (machine) => {
    if (machine === fleet.leader) site.tell(`voters: ${fleet.voters}; learners: ${fleet.learners}`);
  });
}

/** Checks every plan of every leader, and its outcome. It wraps methods of the executor, and changes no result. */
import { type Action, type ClusterView, type MemberView, type Plan, type Policy, plan } from '@understudy/membership';
import type { Fleet } from '../machines/fleet.js';
import type { Peer } from '../machines/machine.js';
import { Violation } from '../violation.js';
import { ACTION_CHECKS, outageBehind, type PlannedAction, votersOf } from './action-checks.js';
import type { Intent } from './intent.js';

/** After this many election timeouts, a leader must know that a machine is down. */
const NOTICE_TIMEOUTS = 6;

export class PlanChecker {
  /** The kinds of actions that were planned. */
  readonly actions = new Set<string>();
  /** The first violation. It is not thrown, since the executor would catch it. */
  violation: Violation | null = null;
  /** When a leader last planned an action. */
  activeAtMs = 0;
  private readonly unused = new Set<string>();

  constructor(
    private readonly fleet: Fleet,
    private readonly intent: Intent,
    private readonly onPlan: (planned: Plan) => void,
  ) {
    fleet.on('peer', (peer) => {
      this.observePlans(peer);
      this.observeOutcomes(peer);
    });
  }

  private observePlans({ ladder, node }: Peer): void {
    const { executor } = ladder;
    const makePlan = executor.plan.bind(executor);
    executor.plan = (policy) => {
      // With a policy of its own, the plan is only a preview.
      if (policy !== undefined || this.fleet.leader?.peer?.node !== node) return makePlan(policy);
      try {
        const planned = makePlan();
        this.check(planned, executor.view(), ladder.policy.policy);
        this.onPlan(planned);
        return planned;
      } catch (error) {
        this.fail('member-runs', `${(error as Error).stack}`);
        throw error;
      }
    };
  }

  /** One refusal may be a race with a command or an election. The next plan must take that into account. */
  private observeOutcomes({ ladder }: Peer): void {
    const { decisions } = ladder.executor;
    const add = decisions.add.bind(decisions);
    let refusedInTerm = 0;
    decisions.add = (decision) => {
      const { detail, outcome, term, text, type } = decision;
      const isRefused = outcome === 'refused' && type !== 'transfer-leadership';
      if (isRefused && refusedInTerm === term) this.fail('action-accepted', `${text}: ${detail}`);
      refusedInTerm = isRefused ? term : 0;
      add(decision);
    };
  }

  private check({ actions, nextCheckAtMs }: Plan, view: ClusterView, policy: Policy): void {
    const { fleet, intent, unused } = this;
    const { now } = fleet.clock;
    const isUp = ({ answers, id }: MemberView): boolean =>
      answers && now - (fleet.member(id)?.awaySinceMs ?? now) < NOTICE_TIMEOUTS * view.electionTimeoutMs;
    const isShutDown = ({ id }: MemberView): boolean => fleet.member(id)?.isShutDown === true;
    for (const { peerUrls } of votersOf(view)) unused.delete(peerUrls.join());
    if (view.committedInTerm) intent.dropVoidReplacements(view);
    let before = view;
    for (const action of actions) {
      this.activeAtMs = now;
      this.actions.add(action.type === 'remove' ? `remove ${action.cause}` : action.type);
      const planned = { action, view: before, policy, intent, nowMs: performance.now(), isUp, isShutDown, unused };
      for (const [name, isViolated] of Object.entries(ACTION_CHECKS)) {
        if (isViolated(planned)) this.fail(name, action.text);
      }
      this.noteActivation(planned);
      if (action.type === 'swap') intent.kept.delete(action.demoteId);
      before = applyReservation(before, action);
    }
    const lastIdleMs = (nextCheckAtMs ?? now + policy.removeDelayMs) - 1;
    if (actions.length > 0 || lastIdleMs <= now) return;
    const [early] = plan(view, policy, lastIdleMs).actions;
    if (early !== undefined) this.fail('wakes-in-time', `due before the next check: ${early.text}`);
  }

  private noteActivation(planned: PlannedAction): void {
    const { action, policy, view } = planned;
    if (action.type !== 'activate') return;
    const urls = view.standbys.find((one) => one.registrationId === action.registrationId)?.peerUrls.join() ?? '';
    const outage = outageBehind(planned);
    if (outage === undefined) this.unused.delete(urls);
    else this.unused.add(urls);
    if (outage && policy.warmReserve === 'auto' && outage.forMs < policy.failoverAfterMs)
      this.actions.add('activate early');
  }

  private fail(invariant: string, text: string): void {
    this.violation ??= new Violation(invariant, `${text}, at ${Math.round(this.fleet.clock.now)} ms`);
  }
}

/** The later actions of a plan build on the reservations that its earlier ones make or release. */
function applyReservation(view: ClusterView, action: Action): ClusterView {
  if (action.type !== 'reserve' && action.type !== 'release') return view;
  const reservation = action.type === 'reserve' ? { ...action, token: 0 } : null;
  const standbys = view.standbys.map((standby) =>
    standby.registrationId === action.registrationId ? { ...standby, reservation } : standby,
  );
  return { ...view, standbys };
}

/** The rules of `decide` for a new cluster whose initial members come from DNS or from a StatefulSet. Pure. */

import { createHash } from 'node:crypto';
import {
  type MemberPlan,
  machinesAt,
  planBootstrap,
  type Wait,
  waitFor,
  waitForAll,
  waitForBootstrapBy,
} from '@understudy/cluster/internal/bootstrap';
import type { Answer } from '@understudy/cluster/internal/peers';
import { INITIAL_VOTERS } from '../config/bootstrap-flags.js';
import { podUrls, type StatefulSetConfig } from '../config/pod-options.js';
import { NOT_READ } from '../kubernetes/cluster-record.js';
import type { Answers, DecisionOptions } from './decision.js';
import { checkRecord } from './recorded-cluster.js';

/** A machine behind a DNS name that waits to bootstrap. */
interface Candidate {
  readonly registration: string;
  readonly peerUrl: string;
  readonly view: string | undefined;
}

/**
 * Nobody has named the initial members, and each machine may see other addresses, since DNS changes and is cached. So a
 * machine that has an answer from all that it sees, itself included, tells the others its view: a digest of their
 * registrations. The lowest of them bootstraps, if all have the same view. A view only grows, since a waiting machine is
 * still asked after it has left DNS. Two bootstrapping machines whose views overlap thus have the same view, and are the
 * same machine. Disjoint views need name servers that disagree; `--bootstrap-expect` guards against that.
 */
export function bootstrapByDns(
  registration: string,
  machines: readonly Answer[],
  options: DecisionOptions,
): MemberPlan | Wait {
  const unanswered = waitForAll(machines);
  if (unanswered !== null) return unanswered;
  const candidates = candidatesIn(machines);
  const isOwn = (answer: Answer): boolean => answer.kind === 'none' && answer.registration === registration;
  if (options.embedded && !machines.some((answer) => isOwn(answer) && !answer.isIndirect)) {
    return waitFor(
      `no copy knows a cluster, and ${options.join.join(', ')} does not list the address of this copy, ${options.advertisePeerUrls.join()}. peers must list each copy, as a headless Service does, and not a load balancer; if a listed address is translated to this copy alone, set host to it`,
    );
  }
  const registrations = candidates.map((candidate) => candidate.registration);
  if (!registrations.includes(registration)) {
    return waitFor(`no machine knows a cluster, and ${options.join.join(', ')} does not lead to this machine yet`);
  }
  const view = createHash('sha256').update(registrations.join()).digest('hex').slice(0, 16);
  const expect = options.bootstrap?.expect;
  const disagreement = waitForAgreement({ registration, view }, candidates, expect ?? 1);
  if (disagreement !== null) return { ...disagreement, view };
  const others = candidates
    .slice(1, expect ?? votersAmong(candidates.length))
    .map(({ peerUrl, registration }) => ({ peerUrls: [peerUrl], registration }));
  return planBootstrap(options.advertisePeerUrls, others, options.nonce);
}

/** Null if this machine, which is one of the candidates, may bootstrap. */
function waitForAgreement(
  own: Omit<Candidate, 'peerUrl'>,
  candidates: readonly Candidate[],
  expect: number,
): Wait | null {
  if (candidates.length < expect) {
    return waitFor(`${candidates.length} of the ${expect} machines that are expected have answered`);
  }
  const [first, ...others] = candidates as [Candidate, ...Candidate[]];
  if (first.registration !== own.registration) return waitForBootstrapBy(first.peerUrl);
  const differing = others.filter(({ view }) => view !== own.view).map(({ peerUrl }) => peerUrl);
  if (differing.length > 0) {
    return waitFor(
      `a cluster is bootstrapped only when these see the same machines as this one: ${differing.join(', ')}`,
    );
  }
  const twin = candidates.find(({ peerUrl }, at) => candidates.findIndex((one) => one.peerUrl === peerUrl) < at);
  return twin === undefined ? null : waitFor(`several machines advertise ${twin.peerUrl}; give each its own peer URL`);
}

/** Lists each candidate once, however many addresses lead to it, and in the same order on all machines. */
function candidatesIn(machines: readonly Answer[]): Candidate[] {
  const byRegistration = new Map<string, Candidate>();
  for (const answer of machines) {
    if (answer.kind !== 'none' || answer.registration === '') continue;
    const { registration, view, machine } = answer;
    byRegistration.set(registration, { registration, view, peerUrl: machine?.peerUrl ?? answer.url });
  }
  return [...byRegistration.values()].sort((one, other) => (one.registration < other.registration ? -1 : 1));
}

/**
 * Only pod 0 bootstraps, and only if the API says which pods there are. A pod that is scaled away counts until it is
 * gone: it may have all the data.
 */
export function bootstrapByStatefulSet(
  pod: StatefulSetConfig,
  { machines, scale = 'it has not been asked yet', record = NOT_READ }: Answers,
  options: DecisionOptions,
): MemberPlan | Wait {
  if (pod.ordinal > 0) {
    return waitFor(`no pod knows a cluster yet; ${pod.name}-0 bootstraps one, and says what it waits for`);
  }
  if (typeof scale === 'string') {
    return waitFor(`a cluster is bootstrapped only when the API says how many pods there are: ${scale}`);
  }
  const { replicas, pods, isObserved, isParallel } = scale;
  if (replicas === 0) return waitFor(`StatefulSet ${pod.name} asks for no replicas`);
  if (pods > replicas || !isObserved) {
    return waitFor(`a cluster is bootstrapped only when the pods beyond ${replicas} are gone: they may have one`);
  }
  const unanswered = waitForAll(machines);
  if (unanswered !== null) {
    const advice = isParallel
      ? 'those names need the right cluster domain, the peer certificate must be valid for them, and the headless Service needs publishNotReadyAddresses'
      : 'the StatefulSet needs podManagementPolicy: Parallel';
    return { ...unanswered, reason: `${unanswered.reason}. If that lasts: ${advice}` };
  }
  const voters = podUrls(pod, votersAmong(Math.min(replicas, pod.maxVoters)));
  const plan = planBootstrap([pod.peerUrl], machinesAt(voters, machines), options.nonce);
  return checkRecord(plan, { pod, replicas, record }, options);
}

/** Two voters survive no more failures than one. */
function votersAmong(machines: number): number {
  return machines < INITIAL_VOTERS ? 1 : INITIAL_VOTERS;
}

/**
 * Finds out why a member is alone: it has no leader, or it was removed and nobody has confirmed that. The members that
 * it knows may all have been replaced, or may belong to another cluster by now. So it asks at their addresses, where
 * standbys point to the cluster, and at those of the flags. It says each finding once.
 */
import { type ClusterReport, formatId } from '@understudy/state-machine';
import { contactsIn } from '../../bootstrap/existing-cluster.js';
import { otherUrls } from '../../bootstrap/sources/flags.js';
import type { Config } from '../../config/config.js';
import { explainOther, relationTo } from '../../peers/own-cluster.js';
import type { Logger } from '../../telemetry/logger.js';
import type { OpenMember } from '../open/open-member.js';
import { repeat } from '../repeat.js';

/** The time between two searches, in election timeouts. */
const SEARCH_TIMEOUTS = 2;
/** After so many searches without an answer, the others are not just restarting. */
const PATIENT_SEARCHES = 5;

export interface IsolationWatchDeps {
  readonly member: OpenMember;
  readonly logger: Logger;
  /** The reports of the clusters at these peer or client URLs. Never rejects. */
  readonly find: (urls: readonly string[]) => Promise<ClusterReport[]>;
  /** Its own state says that it was removed. */
  readonly isLeaving: () => boolean;
  /** Called if this member's cluster never had a leader, and the machines of `--join` are a working cluster. */
  readonly onUnused: (cluster: ClusterReport) => void;
}

export class IsolationWatch {
  readonly #deps: IsolationWatchDeps;
  readonly #config: Config;
  readonly #stopChecking: () => void;
  readonly #logged = new Set<string>();
  /** Checks in a row at which the member was alone. */
  #checks = 0;
  #searching = false;
  #stopped = false;

  constructor(deps: IsolationWatchDeps, config: Config) {
    this.#deps = deps;
    this.#config = config;
    const intervalMs = SEARCH_TIMEOUTS * config.electionTimeoutMs;
    this.#stopChecking = repeat({ node: deps.member.node, config }, intervalMs, () => void this.#check());
  }

  stop(): void {
    this.#stopped = true;
    this.#stopChecking();
  }

  get #isAlone(): boolean {
    return !this.#stopped && (this.#deps.member.node.leader === 0 || this.#deps.isLeaving());
  }

  async #check(): Promise<void> {
    this.#checks = this.#isAlone ? this.#checks + 1 : 0;
    if (this.#checks === 0) this.#logged.clear();
    if (this.#checks === 0 || this.#searching) return;
    this.#searching = true;
    const reports = await this.#search();
    this.#searching = false;
    if (this.#isAlone) this.#evaluate(reports);
  }

  #search(): Promise<ClusterReport[]> {
    const { member, find } = this.#deps;
    const others = member.state.members.list().filter(({ id }) => id !== member.id);
    const known = others.flatMap(({ peerUrls, clientUrls }) => [...peerUrls, ...clientUrls]);
    return find([...new Set([...otherUrls(this.#config), ...known])]);
  }

  #evaluate(reports: readonly ClusterReport[]): void {
    const { member, onUnused } = this.#deps;
    const own = { clusterId: formatId(member.clusterId), founders: member.founding.founders };
    const ours = reports.filter((report) => relationTo(own, report) === 'same');
    const others = reports.filter((report) => !ours.includes(report));
    // Only a handshake can confirm the removal: see `MemberRejection`.
    const unlisting = ours.filter(({ members }) => !members.some(({ id }) => id === formatId(member.id)));
    if (unlisting.length > 0) {
      member.meet(unlisting.sort((one, other) => other.appliedIndex - one.appliedIndex).flatMap(contactsIn));
      return;
    }
    // The transport says why it cannot connect to that leader.
    if (ours.some(hasLeader)) return;
    const working = others.find(hasLeader);
    if (working !== undefined && this.#config.join.length > 0 && this.#hasOnlyFirstEntries) onUnused(working);
    else for (const other of others) this.#logOnce('error', 'other-cluster', explainOther(own, other, 'member'));
    if (others.length > 0 || this.#checks < PATIENT_SEARCHES) return;
    const findsOthersItself = Boolean(this.#config.statefulSet ?? this.#config.bootstrap);
    this.#logOnce('warn', 'no-leader-found', findsOthersItself ? NO_MAJORITY : NOBODY_LEADS);
  }

  /** The first entries are of term 1; every leader has a higher one. A restored log begins after entry 1. */
  get #hasOnlyFirstEntries(): boolean {
    const { log } = this.#deps.member;
    return log.recovering === null && log.firstIndex() === 1 && log.term(log.lastIndex()) === 1;
  }

  #logOnce(level: 'warn' | 'error', code: string, text: string): void {
    if (this.#logged.has(text)) return;
    this.#logged.add(text);
    this.#deps.logger[level]({ code }, text);
  }
}

function hasLeader({ leaderId }: ClusterReport): boolean {
  return leaderId !== '';
}

const NOBODY_LEADS =
  'this member finds no leader among the machines that it knows. If they were replaced while it was away, start it with --join=URL of a present member, in place of --initial-cluster or --bootstrap-expect. If most voters have lost their data, "understudyctl status" says how to recover';
const NO_MAJORITY =
  'this member finds no leader among the machines that it knows. More than half of the voters must run, with their data: scale up again if they were scaled away. Only if that data is lost for ever, run "understudyctl recover" on a member that has its own';

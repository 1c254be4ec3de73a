/** Gathers the inputs of `decide` for a member that is the only voter, and so may run on a copy: see `sole-voter.ts`. */
import { join } from 'node:path';
import { withTimeout } from '@understudy/protocol/internal';
import { formatId, type ReplicatedState, readText, writeDurably } from '@understudy/state-machine';
import type { Disk } from '@understudy/store';
import type { WalLevel } from '@understudy/wal-level';
import type { Config } from '../config/config.js';
import type { Dial } from '../net/dial.js';
import { followAnswers, surveyAddresses } from '../peers/discovery.js';
import { type InitialDirectories, initialDirectoriesAmong } from '../peers/initial-directories.js';
import { decide } from './decide.js';
import { withNonce } from './decide-start.js';
import type { Answers, Decision, SoleVoter } from './decision.js';
import { otherUrls } from './sources/flags.js';
import { votesAlone } from './votes-alone.js';

const FORMER_URLS_FILE = 'former-peer-urls';
/** Any standby points to the members, so a few are enough. */
const MAX_STANDBYS = 3;
/** A start waits no longer for name servers and unreachable machines. */
const START_TIMEOUT_MS = 5000;

export interface CopyCheckDeps {
  readonly log: WalLevel;
  readonly state: ReplicatedState;
  readonly founders: InitialDirectories | undefined;
  readonly dial: Dial;
}

export class CopyCheck {
  readonly #deps: CopyCheckDeps;
  readonly #config: Config;
  readonly #atStart: SoleVoter['atStart'];
  readonly #revisionAtStart: number;
  #formerPeerUrls: readonly string[] = [];

  /** To be called before the node starts. */
  constructor(deps: CopyCheckDeps, config: Config) {
    const { log, state } = deps;
    this.#deps = deps;
    this.#config = config;
    const record = this.isSoleVoter ? state.members.get(log.identity.memberId) : undefined;
    this.#revisionAtStart = state.mvcc.revision;
    this.#atStart = {
      peerUrls: record?.peerUrls.length ? record.peerUrls : config.advertisePeerUrls,
      lifeId: record?.life?.lifeId ?? null,
      lastIndex: log.lastIndex(),
      learnerIds: state.confState.learners.map(formatId),
    };
  }

  get isSoleVoter(): boolean {
    const { log, state } = this.#deps;
    const { voters, votersOutgoing } = state.confState;
    return voters.length === 1 && [...voters, ...votersOutgoing].every((id) => id === log.identity.memberId);
  }

  /** Decides before the member can elect itself. `folder` is the member's. Throws the errors of the disk. */
  async decideAtStart(folder: string, disk: Disk): Promise<Decision> {
    const { log, state } = this.#deps;
    if (this.isSoleVoter) await this.#rememberMove(folder, disk);
    // A state that is behind its log would take the voters that this member has added for those of another history.
    if (log.recovering !== null || !(await votesAlone(log, state))) return { kind: 'reopen' };
    if (this.#urls().length === 0) return { kind: 'reopen' };
    const answers = await this.probe(START_TIMEOUT_MS);
    return this.decide(answers, state.applied.index);
  }

  /** Asks the other machines that the flags and the state name. Returns what it has after `timeoutMs`. Never rejects. */
  async probe(timeoutMs?: number): Promise<Answers> {
    const { dial } = this.#deps;
    const found: Answers[] = [];
    const ask = async (url: string): Promise<void> => {
      const machines = (await surveyAddresses([url], dial)).filter(
        ({ machine }) => !this.#isOwn(machine?.peerUrl ?? ''),
      );
      found.push({ machines, reports: await followAnswers(machines, dial) });
    };
    await withTimeout(Promise.all(this.#urls().map(ask)), timeoutMs);
    return { machines: found.flatMap(({ machines }) => machines), reports: found.flatMap(({ reports }) => reports) };
  }

  /** The state must have applied everything that was committed when the answers came. */
  decide(answers: Answers, configIndex: number): Decision {
    const { log, state, founders } = this.#deps;
    const { clusterId, memberId, directoryId } = log.identity;
    const soleVoter: SoleVoter = {
      clusterId: formatId(clusterId),
      memberId: formatId(memberId),
      directoryId,
      founders: { ...founders, ...initialDirectoriesAmong(state.members.list()), [formatId(memberId)]: directoryId },
      configIndex,
      isMember: (id) => state.members.get(Number.parseInt(id, 16)) !== undefined,
      wasRemoved: (id) => state.members.wasRemoved(Number.parseInt(id, 16)),
      atStart: this.#atStart,
      formerPeerUrls: this.#formerPeerUrls,
      revision: state.mvcc.revision,
      hasNewWrites: state.mvcc.revision !== this.#revisionAtStart,
    };
    return decide({ hasLog: true, soleVoter }, answers, withNonce(this.#config));
  }

  #isOwn(url: string): boolean {
    return this.#config.advertisePeerUrls.includes(url);
  }

  #urls(): string[] {
    const { members, standbys } = this.#deps.state;
    const trusted = standbys.list().filter(({ untrusted }) => untrusted !== true);
    const known = [...members.list(), ...trusted.slice(0, MAX_STANDBYS)].flatMap(({ peerUrls }) => peerUrls);
    return [...new Set([...otherUrls(this.#config), ...this.#formerPeerUrls, ...known])].filter(
      (url) => !this.#isOwn(url),
    );
  }

  /** The member may publish its new address, and restart before it first reaches the original at the old one. */
  async #rememberMove(folder: string, disk: Disk): Promise<void> {
    const { peerUrls } = this.#atStart;
    const stored = (await readText(join(folder, FORMER_URLS_FILE), disk)) ?? '';
    const text = peerUrls.some((url) => this.#isOwn(url)) ? stored : peerUrls.join('\n');
    if (text !== stored) await writeDurably(folder, FORMER_URLS_FILE, text, disk);
    this.#formerPeerUrls = text.split('\n').filter((url) => URL.canParse(url) && !this.#isOwn(url));
  }
}

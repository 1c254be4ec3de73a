/**
 * The replicated comparison of the members' states. An entry begins a round, each member computes a digest when it applies
 * that entry, and reports it in another. So every member reaches the same verdict. Pure.
 */

export interface Digest {
  readonly hash: string;
  /** From the state's own `digest()`. Otherwise equal states may have different hashes. */
  readonly isExact: boolean;
  /** Names the code that computed it. Other code may describe an equal state differently. */
  readonly basis: string;
  /** For a typed state: a basis that leaves the code out, and the option `version` of that code. */
  readonly anyCode?: { readonly basis: string; readonly version: number };
}

interface Report extends Digest {
  readonly memberId: number;
}

export type ComparisonStep =
  { readonly kind: 'begin' } | ({ readonly kind: 'report'; readonly index: number } & Report);

export interface Standing {
  readonly memberId: number;
  /** The last round in which it agreed with a majority; 0 for none. */
  readonly agreedIndex: number;
  /** `outvoted`: its exact digest differed from that of a majority of the voters. That holds until it agrees with one. */
  readonly verdict: 'agrees' | 'may-differ' | 'differs' | 'outvoted';
  /** It differs from a member of another version, so a release may be the cause. */
  readonly spansVersions?: boolean;
}

interface Round {
  readonly index: number;
  readonly voters: readonly number[];
  readonly reports: Report[];
}

export interface SavedComparison {
  readonly round: Round;
  readonly standings: readonly Standing[];
}

export class Comparison {
  #round: Round;
  readonly #standings: Map<number, Standing>;

  constructor(saved?: SavedComparison) {
    this.#round = saved?.round ?? { index: 0, voters: [], reports: [] };
    this.#standings = new Map(saved?.standings.map((one) => [one.memberId, one]));
  }

  /** The index at which the latest round began. */
  get index(): number {
    return this.#round.index;
  }

  get differing(): Standing[] {
    return [...this.#standings.values()].filter(({ verdict }) => verdict !== 'agrees');
  }

  /** Another round may change a verdict, even if no state has changed. */
  get isUnsettled(): boolean {
    const { differing } = this;
    if (differing.length > 0) return differing.some(({ verdict }) => verdict === 'outvoted');
    return this.#round.reports.some((own) => this.#comparableTo(own).some(({ hash }) => hash !== own.hash));
  }

  /** The members whose digests of the latest round could be compared with no other, although others have reported. */
  get incomparableIds(): number[] {
    const { reports, voters } = this.#round;
    if (reports.length < Math.max(voters.length, 2)) return [];
    return reports.flatMap((own) => (this.#comparableTo(own).length === 1 ? own.memberId : []));
  }

  isOutvoted(memberId: number): boolean {
    return this.#standings.get(memberId)?.verdict === 'outvoted';
  }

  /** Whether a round from `index` on has found the member equal, or has the reports of all `memberIds`. */
  hasResultFor(memberId: number, index: number, memberIds: readonly number[]): boolean {
    return (this.#standings.get(memberId)?.agreedIndex ?? 0) >= index || memberIds.every((id) => this.#hasReported(id));
  }

  begin(index: number, voters: readonly number[]): void {
    this.#decide(true);
    this.#round = { index, voters, reports: [] };
  }

  /** `memberIds` are those that are expected to report. */
  report(index: number, report: Report, memberIds: readonly number[]): void {
    if (index !== this.index || this.#hasReported(report.memberId) || !memberIds.includes(report.memberId)) return;
    this.#round.reports.push(report);
    this.#decide(memberIds.every((id) => this.#hasReported(id)));
  }

  /** Forgets all other members. The last one, as after a recovery, differs from nobody. */
  retain(memberIds: readonly number[]): void {
    if (memberIds.length < 2) this.#standings.clear();
    for (const id of this.#standings.keys()) if (!memberIds.includes(id)) this.#standings.delete(id);
    this.#round = {
      ...this.#round,
      reports: this.#round.reports.filter(({ memberId }) => memberIds.includes(memberId)),
    };
  }

  save(): SavedComparison {
    return { round: this.#round, standings: [...this.#standings.values()] };
  }

  #hasReported(id: number): boolean {
    return this.#round.reports.some(({ memberId }) => memberId === id);
  }

  /** Until the round `isOver`, a majority may still form. */
  #decide(isOver: boolean): void {
    for (const own of this.#round.reports) {
      const { memberId } = own;
      const verdict = this.#verdictOn(own, isOver);
      if (verdict === null) continue;
      const agreedIndex = verdict === 'agrees' ? this.index : (this.#standings.get(memberId)?.agreedIndex ?? 0);
      const spansVersions = verdict !== 'agrees' && this.#spansVersions(own, verdict === 'outvoted');
      this.#standings.set(memberId, { memberId, agreedIndex, verdict, ...(spansVersions && { spansVersions }) });
    }
  }

  /** Null if the former verdict stays. */
  #verdictOn(own: Report, isOver: boolean): Standing['verdict'] | null {
    const { voters } = this.#round;
    const reports = this.#comparableTo(own);
    const votes = reports.filter(({ memberId }) => voters.includes(memberId));
    const majorityOf = (some: readonly Report[]): Report | undefined =>
      some.find(({ hash }) => 2 * some.filter((vote) => vote.hash === hash).length > voters.length);
    if (majorityOf(votes)?.hash === own.hash) return 'agrees';
    // Members of a higher version may share a bug, and this member may have the last right state.
    if (majorityOf(votes.filter((vote) => versionOf(vote) <= versionOf(own))) !== undefined)
      return own.isExact ? 'outvoted' : 'may-differ';
    if (!isOver || this.isOutvoted(own.memberId) || reports.every(({ hash }) => hash === own.hash)) return null;
    return own.isExact ? 'differs' : 'may-differ';
  }

  /** If a member is outvoted, those of a higher version had no part in that. */
  #spansVersions(own: Report, isOutvoted: boolean): boolean {
    const versions = this.#comparableTo(own).flatMap((other) => (other.hash === own.hash ? [] : versionOf(other)));
    return versions.some((version) => (isOutvoted ? version < versionOf(own) : version !== versionOf(own)));
  }

  #comparableTo(own: Report): Report[] {
    return this.#round.reports.filter((other) => basisOf(other) === basisOf(own) && other.isExact === own.isExact);
  }
}

function basisOf({ anyCode, basis }: Digest): string {
  return anyCode?.basis ?? basis;
}

/** Digests without `anyCode` are compared only within one version. */
function versionOf({ anyCode }: Digest): number {
  return anyCode?.version ?? 0;
}

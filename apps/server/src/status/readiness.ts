/** Answers the probes of a machine from `CONDITIONS`, given a way to detect each condition that it can have. */
import {
  type Condition,
  type ConditionCode,
  listConditions,
  type Probe,
  type ReadyCheck,
} from '@understudy/protocol/internal';
import type { HealthQuestion, NamedChecks } from '@understudy/rpc-server';

/** Gives the reason while its condition holds, and otherwise null. Never rejects. */
export type Detector = () => string | null | Promise<string | null>;

/** The conditions that outlast the modes of a process. Each adds its check to /readyz, if it is present. */
export type ProcessDetectors = Partial<Record<'cluster-unconfirmed' | 'rollout', Detector>>;

type Detectors = Partial<Record<ConditionCode, Detector>>;

const ROWS = listConditions();

/** Each answer is the reason for a failure, or null. None rejects. */
export class Readiness {
  readonly #detectors: Detectors;
  readonly #processChecks: readonly ReadyCheck[];

  constructor(ofMode: Detectors, ofProcess: ProcessDetectors) {
    this.#detectors = { ...ofMode, ...ofProcess };
    this.#processChecks = ROWS.flatMap(({ code, check }) => (code in ofProcess ? (check ?? []) : []));
  }

  probe(probe: Probe, exclude: readonly string[] = []): Promise<string | null> {
    return this.#firstReason(
      ({ probes, excludedAs }) => probes.includes(probe) && !exclude.some((name) => name === excludedAs),
    );
  }

  health(question?: HealthQuestion): Promise<string | null> {
    return this.probe(question?.serializable ? 'serializable' : 'health', question?.exclude);
  }

  check(...names: readonly ReadyCheck[]): Promise<string | null> {
    return this.#firstReason(({ check }) => check !== undefined && names.includes(check));
  }

  /** What /readyz runs: the checks of the mode, and then those of the process. */
  namedChecks(ofMode: readonly ReadyCheck[]): NamedChecks {
    return Object.fromEntries([...ofMode, ...this.#processChecks].map((name) => [name, () => this.check(name)]));
  }

  #firstReason(applies: (row: Condition) => boolean): Promise<string | null> {
    return firstReason(ROWS.filter(applies).flatMap(({ code }) => this.#detectors[code] ?? []));
  }
}

export async function firstReason(detectors: readonly Detector[]): Promise<string | null> {
  for (const detect of detectors) {
    const reason = await detect();
    if (reason !== null) return reason;
  }
  return null;
}

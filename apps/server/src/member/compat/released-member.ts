/** The fields of `Member` that `@understudy/server/testing` has released, and that the server does not use. */
import type { PodProblem } from '../../kubernetes/pod-check.js';
import { type Findings, idleRepair, type RepairStatus } from '../findings.js';

/** For a member that is created without `findings`. */
export function defaultFindings(isWithheld = (): boolean => false): Findings {
  return { identity: { secondLeader: null }, repair: idleRepair(), problem: () => null, isWithheld };
}

export abstract class ReleasedMember {
  /** @deprecated Use `findings.isWithheld`. */
  readonly isWithheld?: (() => boolean) | undefined = () => this.findings.isWithheld();
  abstract readonly findings: Findings;

  /** @deprecated Use `findings.repair`. */
  get repair(): RepairStatus {
    return this.findings.repair;
  }

  /** @deprecated Use `findings.identity`. */
  get secondLeader(): Findings['identity']['secondLeader'] {
    return this.findings.identity.secondLeader;
  }

  set secondLeader(secondLeader) {
    Object.assign(this.findings.identity, { secondLeader });
  }

  /** @deprecated Use `findings.problem`. */
  get podProblem(): PodProblem | null {
    return this.findings.problem();
  }

  set podProblem(problem) {
    Object.assign(this.findings, { problem: () => problem });
  }
}

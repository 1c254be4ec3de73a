/**
 * What a standby and the leader say to each other. The session ends when the leader loses its leadership, refuses the
 * machine or does not answer, and when the machine has become a member: `StandbyLoop` then asks the members. The caller
 * opens and closes the connection.
 */

import { PROTOCOL_MAX } from '@understudy/transport-ws';
import { proofOf } from '../peers/secret-proof.js';
import { OLDEST_PROTOCOL } from '../records/cluster-version.js';
import { parseId } from '../records/member-id.js';
import type { ClusterReport } from '../records/member-view.js';
import type { StandbyInstruction, StandbyReport } from '../records/standby-messages.js';
import type { LinkOwner, StandbyMachine } from './contracts.js';
import { clusterOf, ReportExchange, type ReportStream } from './report-exchange.js';

const ASKS_FOR_CHALLENGE = new Uint8Array(0);

export class RegistrationSession {
  readonly #machine: StandbyMachine;
  readonly #owner: LinkOwner;
  readonly #exchange: ReportExchange;
  #cluster: ClusterReport;
  #registered = false;
  /** Null until the leader has sent one. */
  #challenge: Uint8Array | null = null;

  /** `onTimeout` is called when an answer is overdue; it must close the connection. */
  constructor(machine: StandbyMachine, owner: LinkOwner, cluster: ClusterReport, onTimeout: () => void) {
    this.#machine = machine;
    this.#owner = owner;
    this.#cluster = cluster;
    this.#exchange = new ReportExchange({
      report: () => this.#report(),
      handle: (instruction) => this.#handle(instruction),
      onTimeout,
    });
  }

  /** The leader has accepted the registration. */
  get registered(): boolean {
    return this.#registered;
  }

  /** Resolves with the reason for the end. Never rejects. */
  run(stream: ReportStream): Promise<string> {
    return this.#exchange.run(stream);
  }

  /** No more reports are sent. */
  stop(): void {
    this.#exchange.stop();
  }

  #handle(instruction: StandbyInstruction): string | null {
    const { leader, header, removal, activation, challenge } = instruction;
    if (leader !== header?.memberId) return 'the member is not the leader any more';
    if (activation !== undefined) return 'this machine is a member';
    if (removal?.reason === 'duplicate') this.#owner.onDuplicate?.();
    if (removal !== undefined) return removal.text;
    if (challenge !== undefined) {
      this.#challenge = challenge;
      return null;
    }
    this.#registered = true;
    this.#cluster = clusterOf(instruction);
    this.#owner.onSpareLearners?.(instruction.policy?.spareLearners === true);
    this.#owner.onCluster(this.#cluster, instruction.policy?.syncIntervalMs ?? 0, instruction.untrusted);
    if (instruction.unfit !== undefined) this.#owner.onVerdict?.(instruction.unfit);
    return null;
  }

  #report(): StandbyReport {
    const { name, peerUrls, clientUrls, zone, standbyOnly, secrets = [] } = this.#machine;
    const { release } = this.#machine;
    const kept = this.#machine.keptData?.();
    const hostReport = this.#machine.hostReport?.();
    const report: StandbyReport = {
      registration: this.#owner.registration,
      ...{ name, zone, standbyOnly, peerUrls: [...peerUrls], clientUrls: [...clientUrls] },
      minProtocol: OLDEST_PROTOCOL,
      maxProtocol: PROTOCOL_MAX,
      clusterId: parseId(this.#cluster.clusterId),
      leaving: this.#owner.leaving === true,
      configIndex: this.#cluster.appliedIndex,
      ...(kept && { keptFolders: kept.names.join(' '), keptBytes: kept.bytes }),
      ...(release && { release }),
      ...(hostReport && { hostReport }),
    };
    if (secrets.length === 0) return report;
    const challenge = this.#challenge;
    if (challenge === null) return { ...report, proof: ASKS_FOR_CHALLENGE };
    const [proof, ...more] = secrets.map((one) => proofOf(one, challenge, report));
    return { ...report, proof, moreProofs: Buffer.concat(more) };
  }
}

/**
 * The timing of a stream between a standby and a member: the standby reports, the member answers with the time of the
 * next report, and sends changes in between.
 */

import { formatId } from '../records/member-id.js';
import type { ClusterReport } from '../records/member-view.js';
import type { StandbyInstruction, StandbyReport } from '../records/standby-messages.js';

/** Ends when the connection is closed; throws if it breaks. */
export interface ReportStream extends AsyncIterable<StandbyInstruction> {
  send(report: StandbyReport): Promise<void>;
}

export interface Reporter {
  report(): StandbyReport;
  /** The reason to end the exchange; null to continue. */
  handle(instruction: StandbyInstruction): string | null;
  /** An answer is overdue; the connection must be closed. */
  onTimeout(): void;
}

/** A member that has not answered a report after this time counts as failed. */
const ANSWER_TIMEOUT_MS = 5000;

export class ReportExchange {
  readonly #reporter: Reporter;
  /** The timer for the next report, or for the answer to the last one. */
  #timer: NodeJS.Timeout | undefined;

  constructor(reporter: Reporter) {
    this.#reporter = reporter;
  }

  /** Resolves with the reason for the end. Never rejects. */
  async run(stream: ReportStream): Promise<string> {
    const report = (): void => {
      // An error in sending also ends the stream, and is handled there.
      stream.send(this.#reporter.report()).catch(() => undefined);
      this.#timer = setTimeout(() => this.#reporter.onTimeout(), ANSWER_TIMEOUT_MS);
    };
    report();
    try {
      for await (const instruction of stream) {
        clearTimeout(this.#timer);
        const endReason = this.#reporter.handle(instruction);
        if (endReason !== null) return endReason;
        this.#timer = setTimeout(report, Math.max(1, instruction.nextCheckMs));
      }
      return 'the leader closed the stream';
    } catch (error) {
      return (error as Error).message;
    } finally {
      this.stop();
    }
  }

  /** No more reports are sent. */
  stop(): void {
    clearTimeout(this.#timer);
  }
}

/** `directoryId` is set so that `findOwnRecord` ignores these records: only the members' own reports count. */
export function clusterOf({ clusterId, members, leader, configIndex }: StandbyInstruction): ClusterReport {
  return {
    clusterId: formatId(clusterId),
    leaderId: formatId(leader),
    appliedIndex: configIndex,
    members: members.map(({ id, name, peerUrls, clientUrls, isLearner }) => ({
      ...{ id: formatId(id), name, peerUrls, clientUrls, isLearner },
      directoryId: 'unknown',
      registration: '',
    })),
  };
}

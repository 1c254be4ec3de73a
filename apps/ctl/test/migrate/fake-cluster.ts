// The target of a migration. It records every step and refuses none, so only the checks of ctl are under test.
import { Readable } from 'node:stream';
import { type Client, ClientError } from '@understudy/client';
import {
  type AlarmType,
  MaintenanceService,
  MigrationService,
  MigrationStatus,
  type MigrationStepRequest,
} from '@understudy/protocol';
import { onTestFinished } from 'vitest';
import { type Move, withMove } from '../../src/migrate/move.js';

export const CLUSTER_ID = 42;

export class FakeCluster {
  readonly status = MigrationStatus.create({ phase: 'following', revision: 3, sourceClusterId: 'e1' });
  readonly steps: MigrationStepRequest[] = [];
  readonly alarms: AlarmType[] = [];
  readonly warnings: string[] = [];
  /** Returns false if the cluster does not answer this step. */
  answers: (step: MigrationStepRequest) => boolean = () => true;
  /** Is called after each step has been applied. */
  onStep: (step: MigrationStepRequest) => void = () => undefined;
  /** Is called with each line in which ctl says what it waits for. */
  onWaiting: (line: string, interrupt: () => void) => void = () => undefined;

  /** Runs a command of `ctl migrate` against this cluster. */
  run(etcdUrl: string, command: (move: Move) => Promise<void>): Promise<void> {
    const interrupt = new AbortController();
    onTestFinished(() => interrupt.abort());
    const io = {
      stdin: Readable.from([]),
      stdout: () => undefined,
      stderr: (line: Uint8Array | string) => {
        const text = Buffer.from(line).toString();
        if (text.startsWith('Warning')) this.warnings.push(text);
        else this.onWaiting(text, () => interrupt.abort());
      },
      env: {},
      interrupted: interrupt.signal,
    };
    const client = {
      endpoints: [],
      setEndpoints: () => undefined,
      cluster: { memberList: async () => ({ members: [] }) },
      ladder: { picture: async () => ({ state: { reports: [], clusterVersion: 5 } }) },
      call: async (method: object, request: MigrationStepRequest) => this.#call(method, request),
    } as unknown as Client;
    return withMove({ io, client, endpoints: [etcdUrl], access: { tls: {}, timeoutMs: 60_000 } }, command);
  }

  #call(method: object, request: MigrationStepRequest): object {
    const { hash, step } = MigrationService.methods;
    if (method === hash) return { hash: 77, hashRevision: this.status.revision, compactRevision: 0 };
    if (method === MaintenanceService.methods.alarm) return { alarms: this.alarms.map((alarm) => ({ alarm })) };
    if (method === step && !this.answers(request))
      throw new ClientError('UNAVAILABLE', 'no leader', { outcome: 'not-applied' });
    if (method === step) this.#apply(request);
    return { header: { clusterId: CLUSTER_ID }, maxRequestBytes: 4096, status: { ...this.status } };
  }

  #apply(step: MigrationStepRequest): void {
    const { claim, history, phase, proof } = step;
    const { status } = this;
    if (claim?.intent === 'abort') Object.assign(status, { phase: 'aborted', proof: undefined });
    if (history) status.revision = Math.max(status.revision, history.wholeRevision);
    if (phase) Object.assign(status, { phase, proof: phase === 'open' ? status.proof : undefined });
    if (proof) Object.assign(status, { phase: 'proven', proof });
    this.steps.push(step);
    this.onStep(step);
  }
}

/** The backups of a member: the calls about them, their metrics, and the work if it has `--backup-url`. */
import { openStore } from '@understudy/backup';
import {
  type BackupNowRequest,
  type BackupNowResponse,
  BackupPeerService,
  BackupService,
  type BackupStatus,
} from '@understudy/protocol';
import type { FeatureContext } from '../dispatch/feature.js';
import { askWriter } from './ask-writer.js';
import { BackupCoordinator } from './backup-coordinator.js';
import { backupMetrics } from './backup-metrics.js';
import { BackupProgress } from './backup-progress.js';
import { BackupWorker } from './backup-worker.js';
import { whyNoBackups } from './member-source.js';
import { resetBackups } from './reset-backups.js';

/** The longest that a full backup on request may take. */
const NOW_TIMEOUT_MS = 3_600_000;

export function installBackups({ table, member, leaderCalls: calls, tasks, environment }: FeatureContext): void {
  const { backup } = member.config;
  const { methods } = BackupService;
  const { methods: peer } = BackupPeerService;
  const progress = new BackupProgress(() => whyNoBackups(member));
  const coordinator = new BackupCoordinator(member, progress);
  const report = calls.add(peer.report, async (request) => ({
    status: coordinator.hear(request),
    appliedIndex: member.state.applied.index,
    wantsFull: coordinator.wantsFull,
  }));
  const askNow = calls.add(methods.now, (request) => now(request));
  member.node.on('leader-change', () => coordinator.noteTerm());
  const { openBackupStore = openStore } = environment;
  const worker = backup
    ? new BackupWorker({ member, progress, report, askNow, store: openBackupStore(backup.url) }, backup)
    : null;
  if (worker !== null) {
    tasks.add(worker);
    calls.serve(peer.make, (request) => worker.now(request));
    tasks.beforeShutdown(() => worker.finish());
  }
  // A leader without `--backup-url` has the metrics too, so that they outlast the last member with it.
  const measured = (): BackupStatus | null => {
    const known = worker?.clusterStatus() ?? (member.node.isLeader ? coordinator.status() : null);
    return known?.enabled ? known : null;
  };
  member.metrics.include(backupMetrics(measured, worker && (() => worker.failures)).registry);

  const status = (): BackupStatus => {
    const heard = coordinator.status();
    // It has just become the leader.
    return heard.enabled || worker === null ? heard : worker.status();
  };

  const now = async (request: BackupNowRequest): Promise<BackupNowResponse> => {
    const answer = await askWriter(
      () => coordinator.status(),
      (writer) =>
        writer === member.id && worker !== null
          ? worker.now(request)
          : calls.ask(writer, peer.make, request, NOW_TIMEOUT_MS),
    );
    if (answer.status !== undefined) progress.learn(answer.status);
    return { ...answer, header: member.header() };
  };

  const askStatus = calls.add(methods.status, async () => ({ header: member.header(), status: status() }), {
    idempotent: true,
  });
  table.add(methods.reset, async (_request, call) => {
    const { status: known = status() } = await askStatus({}, call);
    const url = await resetBackups(member, known, call);
    return { header: member.header(), url };
  });
  table.add(methods.status, askStatus);
  table.add(methods.now, (request, call) => askNow(request, { ...call, timeoutMs: call.timeoutMs ?? NOW_TIMEOUT_MS }));
}

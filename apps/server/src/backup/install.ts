/** The backups of a member: the calls about them, their metrics, and the work if it has `--backup-url`. */
import { openStore } from '@understudy/backup';
import { NEXT_TIMELINE } from '@understudy/backup/internal';
import { formatId } from '@understudy/cluster/internal/tables';
import {
  type BackupNowRequest,
  type BackupNowResponse,
  BackupPeerService,
  BackupService,
  type BackupStatus,
} from '@understudy/protocol';
import type { Call } from '@understudy/rpc-server';
import { commands } from '@understudy/state-machine';
import type { FeatureContext } from '../dispatch/feature.js';
import type { Member } from '../member/member.js';
import { type Row, Scraped } from '../telemetry/scraped.js';
import { askWriter } from './ask-writer.js';
import { BackupCoordinator } from './backup-coordinator.js';
import { BackupProgress } from './backup-progress.js';
import { BackupWorker } from './backup-worker.js';
import { whyNoBackups } from './member-source.js';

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

/** The gauges are absent while the member has no status of the backups. */
function backupMetrics(status: () => BackupStatus | null, failures: (() => number) | null): Scraped {
  const scraped = new Scraped();
  const gauge = (name: string, help: string, read: (status: BackupStatus) => number): void =>
    void scraped.gauges(name, help, [], (): Row[] => {
      const known = status();
      return known === null ? [] : [[{}, read(known)]];
    });
  gauge(
    'understudy_backup_age_seconds',
    'Time since the backups last had everything; since the start, if this member knows of no backup.',
    ({ ageMs }) => ageMs / 1000,
  );
  gauge(
    'understudy_backup_interval_seconds',
    'How often the changes are to be uploaded.',
    ({ intervalMs }) => intervalMs / 1000,
  );
  gauge(
    'understudy_backup_failing',
    '1 while uploads of changes, full backups or their deletion fail, on whichever member makes them.',
    ({ error }) => Number(error !== ''),
  );
  if (failures !== null)
    scraped.counter('understudy_backup_failures_total', 'Failed attempts of this member.', failures);
  return scraped;
}

/**
 * `ctl backup reset`: the operator's answer to a store that lacks the cluster's backups, or has those of another.
 * `status` is the leader's. Resolves with the URL that the reset applies to; empty if there is nothing to reset.
 */
async function resetBackups(member: Member, status: BackupStatus, call: Call): Promise<string> {
  await member.readBarrier(call);
  const { location: before } = member.state.ladder.backups;
  const isConfigured = status.enabled && status.problem !== 'backup-unconfigured';
  const hasTimeline = before?.url === status.url && before.timeline !== NEXT_TIMELINE;
  // The permission names its prefix, so that it does not extend to a later, mistaken --backup-url.
  const permission = { url: status.url, clusterId: formatId(member.clusterId), timeline: NEXT_TIMELINE, head: null };
  const location = isConfigured && !hasTimeline ? permission : null;
  const url = (location ?? before)?.url;
  if (url === undefined) return '';
  await member.propose(commands.recordBackups, { kind: 'move', location }, call);
  member.logger.warn({ url }, 'an operator has reset the record of the backups');
  return url;
}

/** Migration from etcd: its service, and the task that makes `--await-migration` hold for members without the flag. */

import { repeat, type Tasks } from '@understudy/cluster/internal/machine';
import type { ServiceTableBuilder } from '@understudy/rpc-server';
import { commands } from '@understudy/state-machine';
import type { Member } from '../member/member.js';
import { EMPTY_REVISION, isClosed } from '../member/migration-status.js';
import { addMigrationService } from './migration-service.js';

interface MigrationContext {
  readonly table: ServiceTableBuilder;
  readonly member: Member;
  readonly tasks: Tasks;
}

export function installMigration({ table, member, tasks }: MigrationContext): void {
  addMigrationService(table, member);
  if (member.config.awaitMigration) tasks.add(closeCluster(member));
}

function closeCluster(member: Member): { stop(): void } {
  const { state, node, logger, config } = member;
  let isProposing = false;
  const stop = repeat(member, config.heartbeatIntervalMs, () => {
    const { migration } = state.ladder;
    if (migration.isClosed || migration.record !== null || state.mvcc.revision > EMPTY_REVISION) {
      logger.info(
        migration.isClosed
          ? 'clients are refused until "ctl migrate cutover" opens the cluster'
          : '--await-migration has no effect, since the cluster has data',
      );
      return stop();
    }
    if (isProposing || node.leader === 0 || !isClosed(member) || !member.supports(commands.awaitMigration)) return;
    isProposing = true;
    member
      .propose(commands.awaitMigration, {})
      .catch((error: unknown) => logger.debug({ err: error }, 'could not close the cluster for a migration yet'))
      .finally(() => {
        isProposing = false;
      });
  });
  return { stop };
}

/**
 * What `--drill` stands for: a cluster of one on loopback, restored from the backups of a cluster folder. It is as closed
 * to clients as the original, and must never reach the original's machines or write to its backups.
 */
import { ConfigError } from '@understudy/data-dir';
import { conflictError } from './flag-errors.js';
import { CLIENT_FLAGS } from './flags/client-flags.js';
import { CLIENT_PORT } from './flags/member-flags.js';
import { SECURITY_FLAGS } from './flags/security-flags.js';
import type { ServerOptions } from './server-options.js';

/** The folder's other settings describe the original's machines, such as their ports, data directories and log files. */
const FOLDER_SETTINGS: ReadonlySet<string> = new Set([
  // With the original's key, the copy would sign tokens that the original accepts.
  ...SECURITY_FLAGS.flags.flatMap(({ name }) => (name === 'auth-token' ? [] : name)),
  ...CLIENT_FLAGS.flags.map(({ name }) => name),
  'backup-url',
  'backup-key-file',
  'cert-hosts',
  'initial-cluster-token',
  'quota-backend-bytes',
]);

export function isSettingOfDrill(flag: string): boolean {
  return FOLDER_SETTINGS.has(flag);
}

/** The options with those that `--drill` stands for. Throws ConfigError. */
export function drillOptions(given: ServerOptions): ServerOptions {
  if (given.clusterDir === undefined) throw ConfigError.forFlag('drill', 'needs --cluster-dir');
  refuseOtherMachines(given);
  const { backupUrl, backupRestoreUrl = backupUrl, ...rest } = given;
  if (backupRestoreUrl === undefined) {
    throw ConfigError.forFlag(
      'drill',
      `${given.clusterDir} has no backup-url; name the backups with --backup-restore-url`,
    );
  }
  return {
    name: 'drill',
    listenClientUrls: [`https://127.0.0.1:${CLIENT_PORT}`],
    ...rest,
    // No machine knows this port, so none takes the drill for a peer.
    listenPeerUrls: ['https://127.0.0.1:0'],
    backupRestore: 'always',
    backupRestoreUrl,
  };
}

function refuseOtherMachines(given: ServerOptions): void {
  const flags = {
    machines: given.machines,
    join: given.join,
    bootstrap: given.bootstrap,
    'bootstrap-expect': given.bootstrapExpect,
    'initial-cluster': given.initialCluster,
    'initial-cluster-state': given.initialClusterState,
    'discovery-srv': given.discoverySrv,
    'discovery-token': given.discoveryToken,
    'listen-peer-urls': given.listenPeerUrls,
    'initial-advertise-peer-urls': given.initialAdvertisePeerUrls,
    'await-migration': given.awaitMigration,
    'force-new-cluster': given.forceNewCluster,
  };
  const [flag] = Object.entries(flags).find(([, value]) => value) ?? [];
  if (flag !== undefined) throw conflictError('drill', flag, { reason: 'a drill is a copy that has no peers' });
}

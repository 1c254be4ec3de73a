export type { DataDirectory, ForcedCluster } from '@understudy/cluster/internal/directory';
export type { ReplicaSet } from '@understudy/cluster/internal/ladder';
export {
  ConfigError,
  findStoppedMember,
  inspectSurvivor,
  type RestoredMember,
  type RestoreOptions,
  recoverSurvivor,
  restoreSnapshot,
  type Survivor,
} from '@understudy/data-dir';
export type { HttpAnswer, HttpRequest, HttpRoute } from '@understudy/rpc-server';
export { parseCommandLine } from './config/command-line.js';
export { resolveConfig } from './config/config.js';
export {
  type DiscoveredHosts,
  /** @deprecated Use `DiscoveredHosts`. */
  type DiscoveredHosts as Surroundings,
  discoverHosts,
  /** @deprecated Use `discoverHosts`. */
  discoverHosts as lookAround,
} from './config/discovered-hosts.js';
export type { PublicConfig as Config } from './config/public-config.js';
export type { ServerOptions } from './config/server-options.js';
export { type Environment, systemEnvironment } from './environment.js';
export type { LeaveResult } from './modes/shutdown.js';
export { type ListeningServer, RemovedError, type RunningServer, type ServerEnd } from './running-server.js';
export type { ServerLogger, StartOptions } from './start-options.js';
export { type ServerDeps, startServer } from './start-server.js';
export { createLogger, type Logger } from './telemetry/logger.js';
export { type HostedStandbys, type HostedStandbysOptions, hostStandbys } from './testing/host-standbys.js';

/** The server, set up for the copies of an app: three vote, machines come and go, and history is compacted. */

import { renameSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type ConfigError,
  type RunningServer,
  type ServerOptions,
  type StartOptions,
  startServer,
  systemEnvironment,
} from '@understudy/server';
import { hasTemporaryShare, type MemberOptions } from '../contracts/join-options.js';
import type { ClusterLogger } from '../contracts/logger.js';
import type { ClusterStatus } from '../contracts/status.js';
import type { MemberFolder } from '../link/member-folder.js';
import { type Apps, generationsFor } from './generations.js';
import { type MemberUrls, memberUrls } from './member-urls.js';
import { inheritData } from './predecessor.js';
import { errorForApp, STANDBY_ADVICE } from './server-errors.js';
import { serverLogger } from './server-logger.js';
import { sharedPort } from './shared-port.js';

const NEVER_SLOW_MS = 86_400_000;

/** A copy that is gone rarely returns, and the data is small: so the ladder acts sooner than it does for servers. */
const POLICY: NonNullable<ServerOptions['policy']> = {
  activeSize: 3,
  stabilizationTimeMs: 500,
  standbySyncIntervalMs: 1000,
  failoverAfterMs: 5000,
  removeDelayMs: 60_000,
  learnerStallMs: 60_000,
  maxAutoRemovals: 9,
  removalWindowMs: 60_000,
};

/** The highest version of the last release, so that an app can be rolled back after a complete rollout. */
const CLUSTER_VERSION = 5;
const HISTORY = '5m';
/** A member shares its machine with the app, so it keeps less in memory than a server does. */
const SHORT_LOG = { snapshotCount: 1000, snapshotCatchupEntries: 1000 };
const SMALL_BUFFERS = { cacheBytes: 256 * 1024, writeBufferBytes: 512 * 1024 };
const disk: typeof systemEnvironment.disk = {
  ...systemEnvironment.disk,
  openStore: (folder, options) => systemEnvironment.disk.openStore(folder, { ...options, ...SMALL_BUFFERS }),
};

/** The member of a killed app may have the port and the directory for so long. */
const PREDECESSOR_MS = 5000;
const RETRY_MS = 100;
const REVOKE_MS = 1500;

export class Member {
  /** Resolves when the server has ended, for whatever reason. */
  readonly ended: Promise<void>;
  readonly outdated: MemberUrls['outdated'];
  readonly #server: RunningServer;
  readonly #options: MemberOptions;
  readonly #address: string;
  #hasJoined = false;

  private constructor(server: RunningServer, options: MemberOptions, own: MemberUrls, logger: ClusterLogger) {
    this.#server = server;
    this.#options = options;
    this.#address = own.address;
    this.outdated = own.outdated;
    void server.joined.then(() => {
      this.#hasJoined = true;
    });
    this.ended = server.ended.then((end) => {
      if (end.kind === 'failed') logger.error({ err: errorForApp(end.error) }, 'the member stops');
    });
  }

  /** Errors name the options of `join`. */
  static async start(folder: MemberFolder, options: MemberOptions, apps: Apps, logger: ClusterLogger): Promise<Member> {
    const own = await memberUrls(folder, options);
    const startOptions: StartOptions = {
      ...own.urls,
      ...joining(options, apps),
      name: own.address,
      maxClusterVersion: CLUSTER_VERSION,
      // The app is the only client, and sees for itself how long its calls take.
      warningUnaryRequestDurationMs: NEVER_SLOW_MS,
      warningApplyDurationMs: NEVER_SLOW_MS,
      ...(options.dir === undefined ? { dataDir: folder.dataDir, ballastBytes: 0 } : { dataDir: options.dir }),
      // A redirect would lead to the port between the copies.
      standbyMode: 'forward',
      autoCompactionRetention: HISTORY,
      ...SHORT_LOG,
      logger: serverLogger(logger),
      environment: {
        ...systemEnvironment,
        disk,
        network: sharedPort(own.network, options, logger),
        standbyAdvice: STANDBY_ADVICE,
        isUnattended: true,
      },
    };
    const start = () => startWhenFree(() => inheritData(folder, options), startOptions);
    const server = await start().catch((error: Error) => {
      const { finding } = (error.cause ?? {}) as ConfigError;
      if (finding === undefined || !hasTemporaryShare(options)) throw error;
      logger.warn({}, `${finding}; this copy starts without its temporary data`);
      setAside(folder);
      return start();
    });
    return new Member(server, options, own, logger);
  }

  async status(): Promise<ClusterStatus> {
    const server = this.#server;
    const isAlone = this.#options.peers.length === 0;
    // The server would ask its leader about the rollout, at a port that is not open if it is alone.
    const reason = isAlone ? (this.#hasJoined ? null : 'starting') : await server.whyNotReady();
    return {
      ready: reason === null,
      reason,
      role: server.mode === 'peer' ? 'member' : server.mode,
      address: isAlone ? null : this.#address,
      clientUrl: server.clientUrls[1] ?? null,
      pid: process.pid,
    };
  }

  /** If this fails, the leases expire. */
  async revoke(leases: readonly string[]): Promise<void> {
    if (leases.length === 0) return;
    const { Client } = await import('@understudy/client');
    const options = {
      excludeLearners: false,
      followLeader: false,
      timeoutMs: REVOKE_MS,
      retry: 'at-least-once',
    } as const;
    const client = new Client({ endpoints: this.#server.clientUrls.slice(0, 1) }, options);
    await Promise.allSettled(leases.map((id) => client.lease.revoke(BigInt(id))));
    await client.close();
  }

  /** Stops without a handover. */
  close(): Promise<void> {
    return this.#server.stop();
  }

  /**
   * A member with `dir` is expected back, so it keeps its vote unless it goes `forGood`. Resolves with whether it has
   * handed over.
   */
  async stop(forGood: boolean, timeoutMs: number): Promise<boolean> {
    const { peers, dir } = this.#options;
    const leaves = peers.length > 0 && (forGood || dir === undefined);
    // The server logs it if there is no handover.
    const hasLeft = leaves && (await this.#server.leave({ timeoutMs })).left;
    await this.#server.stop();
    return hasLeft;
  }
}

function joining(options: MemberOptions, apps: Apps): StartOptions {
  const { peers, expectedCopies } = options;
  if (peers.length === 0) return {};
  return {
    join: peers.map(({ host, port }) => `http://${host}:${port}`),
    bootstrap: true,
    ...(expectedCopies === undefined ? {} : { bootstrapExpect: expectedCopies }),
    policy: POLICY,
    generations: generationsFor(options, apps),
  };
}

/** Every later start would find the same damage. The last such folder is kept until the member has handed over. */
function setAside({ dataDir, damagedDir }: MemberFolder): void {
  rmSync(damagedDir, { recursive: true, force: true });
  renameSync(dataDir, damagedDir);
}

async function startWhenFree(inherit: () => Promise<boolean>, options: StartOptions): Promise<RunningServer> {
  for (const deadlineMs = performance.now() + PREDECESSOR_MS; ; await sleep(RETRY_MS)) {
    if (!(await inherit()) && performance.now() < deadlineMs) continue;
    try {
      return await startServer(options);
    } catch (error) {
      if ((error as ConfigError).code !== 'in-use' || performance.now() >= deadlineMs) throw errorForApp(error);
    }
  }
}

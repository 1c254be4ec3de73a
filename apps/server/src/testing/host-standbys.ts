/**
 * Runs many standbys in one process, with the loop and connections of real ones, to measure their cost for the leader.
 * They have no ports and no files, so they are registered as standby-only and never activated.
 */

import { StandbyLoop, type StandbyMachine, searchCluster } from '@understudy/cluster/internal/machine';
import { linkToLeader, watchVoter } from '@understudy/cluster/internal/released';
import { formatId, randomId } from '@understudy/cluster/internal/tables';
import { SYSTEM_DIAL } from '../net/dial.js';
import { connectByRpc } from '../standby/registration-link.js';
import type { Logger } from '../telemetry/logger.js';

export interface HostedStandbysOptions {
  readonly count: number;
  /** Client or peer URLs of the cluster. */
  readonly join: readonly string[];
}

export interface HostedStandbys {
  /** The number that is registered on an open connection now. */
  readonly registered: number;
  stop(): Promise<void>;
}

export function hostStandbys(
  deps: { readonly logger: Logger },
  { count, join }: HostedStandbysOptions,
): HostedStandbys {
  const loops = Array.from({ length: count }, (_, number) => {
    const machine = hostedMachine(`hosted-${number + 1}`, join);
    const info = { registration: formatId(randomId()), cluster: null };
    return new StandbyLoop(
      {
        logger: deps.logger,
        link: linkToLeader(machine, connectByRpc(SYSTEM_DIAL)),
        find: searchCluster(SYSTEM_DIAL),
        watch: watchVoter(connectByRpc(SYSTEM_DIAL)),
        save: async () => undefined,
      },
      machine,
      info,
    );
  });
  const runs = loops.map((loop) => loop.run());
  return {
    get registered() {
      return loops.filter((loop) => loop.registered).length;
    },
    stop: async () => {
      for (const loop of loops) loop.stop();
      await Promise.all(runs);
    },
  };
}

/** Each has a host name of its own, at which nothing answers (RFC 2606). */
function hostedMachine(name: string, join: readonly string[]): StandbyMachine {
  return {
    name,
    peerUrls: [`http://${name}.invalid:2380`],
    clientUrls: [],
    zone: '',
    standbyOnly: true,
    formerIds: [],
    join,
  };
}

/** A machine as a standby: it has no log, and follows its cluster until a committed configuration makes it a member. */

import { planJoin } from '../bootstrap/existing-cluster.js';
import { formerMemberIds } from '../directory/data-directory.js';
import { newStandbyInfo, readStandbyInfo, type StandbyInfo, writeStandbyInfo } from '../directory/standby-info.js';
import { lockStandby } from '../directory/standby-lock.js';
import { readAddresses, writeAddresses } from '../identity/address-file.js';
import { shareAddress } from '../identity/identity.js';
import type { IdentityOptions, LocalMachine } from '../member/local-machine.js';
import { standbyMemory } from '../peers/cluster-memory.js';
import { standbyMoveRefusal } from '../peers/identity-messages.js';
import { parseId } from '../records/member-id.js';
import type { ClusterReport } from '../records/member-view.js';
import { searchCluster } from '../standby/cluster-search.js';
import type { StandbyMachine } from '../standby/contracts.js';
import { watchVoter } from '../standby/leader-watch.js';
import { type ConnectToMember, linkToLeader } from '../standby/registration-link.js';
import { StandbyLoop, type StandbyLoopDeps } from '../standby/standby-loop.js';
import type { Mode, ModeEnd } from './mode.js';

export interface StandbySettings extends Pick<StandbyLoopDeps, 'advice' | 'onLeaderChange'> {
  /** What the machine reports about itself. */
  readonly description: Omit<StandbyMachine, 'formerIds'>;
  readonly connect: ConnectToMember;
}

export interface StandbyMode extends Mode {
  readonly kind: 'standby';
  readonly memberId: 0;
  readonly loop: StandbyLoop;
}

/** `cluster` is what a log or a probe has led to; null if nothing is known. Throws if the disk cannot be used. */
export async function openStandby(
  machine: LocalMachine,
  settings: StandbySettings,
  cluster: ClusterReport | null,
): Promise<StandbyMode> {
  const { disk, options } = machine;
  const known = cluster ?? (await readStandbyInfo(options.dataDir, disk))?.cluster ?? null;
  const allowed = known && atThisAddress(known, (await readAddresses(options.dataDir, disk)).present, options);
  const unlock = await lockStandby(options.dataDir, disk);
  try {
    const loop = await openLoop(machine, settings, allowed);
    machine.endpoint.standBy(() => standbyMemory(loop.cluster));
    // If this fails, the lock is released when the process exits.
    const ended = run(machine, loop).finally(() => unlock().catch(() => undefined));
    return { kind: 'standby', memberId: 0, loop, joined: loop.joined, ended, stop: () => loop.stop() };
  } catch (error) {
    await unlock();
    throw error;
  }
}

/**
 * A directory that was moved or copied forgets where its cluster is, unless its configuration says so too. Throws
 * DirectoryError.
 */
function atThisAddress(cluster: ClusterReport, lastUrls: readonly string[], options: IdentityOptions): ClusterReport {
  const { peerUrls, namedUrls } = options;
  if (lastUrls.length === 0 || shareAddress(lastUrls, peerUrls)) return cluster;
  if (namedUrls.length === 0) throw standbyMoveRefusal(options, cluster.clusterId, { from: lastUrls, to: peerUrls });
  const isNamed = cluster.members.some((one) => shareAddress([...one.peerUrls, ...one.clientUrls], namedUrls));
  return isNamed ? cluster : { ...cluster, members: [], leaderId: '', appliedIndex: 0 };
}

async function openLoop(
  { disk, logger, dials, setAside, options }: LocalMachine,
  { description, connect, ...deps }: StandbySettings,
  cluster: ClusterReport | null,
): Promise<StandbyLoop> {
  const { dataDir, peerUrls, hasDynamicAddresses } = options;
  const save = (changed: StandbyInfo): Promise<void> => writeStandbyInfo(dataDir, changed, disk);
  const stored = await readStandbyInfo(dataDir, disk);
  const info = stored === null ? newStandbyInfo(cluster) : { ...stored, cluster };
  await save(info);
  await writeAddresses(dataDir, { present: peerUrls, former: [] }, disk);
  const own: StandbyMachine = {
    ...description,
    get clientUrls() {
      return description.clientUrls;
    },
    hasDynamicAddresses,
    formerIds: await formerMemberIds(dataDir, disk),
    keptData: () => loop.cluster && setAside.missingFrom(loop.cluster),
  };
  const { peer, client } = dials();
  const network = { link: linkToLeader(own, connect), find: searchCluster(peer, client), watch: watchVoter(connect) };
  const loop: StandbyLoop = new StandbyLoop({ ...deps, ...network, logger, save }, own, info);
  return loop;
}

async function run({ logger, release }: LocalMachine, loop: StandbyLoop): Promise<ModeEnd> {
  try {
    const activation = await loop.run();
    if (activation === null) return { kind: 'stopped' };
    const { member, cluster } = activation;
    logger.info({ id: member.id, cluster: cluster.clusterId }, 'the cluster has made this machine a member');
    return { kind: 'activated', plan: planJoin(parseId(member.id), cluster) };
  } catch (error) {
    return { kind: 'failed', error };
  } finally {
    release();
  }
}

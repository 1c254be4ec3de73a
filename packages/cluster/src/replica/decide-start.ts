/** The bootstrap decision for a replica, which finds the other machines by `peers`. */

import { withTimeout } from '@understudy/waiting';
import { decideByList, decideRole, remainStandby } from '../bootstrap/decide.js';
import {
  ASK,
  type BootstrapOptions,
  type Decision,
  type DiskState,
  type ProbeResult,
  type StartRefusal,
} from '../bootstrap/decision.js';
import { joinOrStandBy } from '../bootstrap/existing-cluster.js';
import { probeMachines } from '../bootstrap/probe.js';
import { formatId, randomId } from '../records/member-id.js';
import type { ClusterReport } from '../records/member-view.js';
import { DEFAULT_ADVICE } from '../runtime/advice.js';
import { ClusterError } from '../runtime/errors.js';
import { type AppCode, refuseOlderCode } from '../state/older-code.js';
import { DEFAULT_VOTERS, type ReplicaConfig } from './options.js';
import { decideWithBackup } from './same-backup.js';

/** Returns a function that probes the peers, and decides. It rejects if the cluster needs newer code. */
export function newDecider(config: ReplicaConfig, disk: DiskState): () => Promise<Decision> {
  const { url, peers, policySettings } = config;
  const { activeSize } = policySettings;
  const options: BootstrapOptions = {
    peerUrls: [url],
    initialUrls: peers.slice(0, typeof activeSize === 'number' ? activeSize : DEFAULT_VOTERS),
    needsInitialOnly: false,
    listDigests: 'required',
    nonce: formatId(randomId()),
    advice: DEFAULT_ADVICE,
  };
  const decide = (answers: ProbeResult): Decision =>
    decideRole(disk, answers, options, ({ standby, isUnused }) => {
      const refusal = refuseWrongSecret(answers);
      if (refusal !== null) return refusal;
      for (const report of answers.reports) refuseOlderCode(config, requiredBy(report));
      if (isUnused && options.initialUrls.includes(url))
        return decideByList(standby?.registration ?? '', answers, options);
      return standby === null ? joinOrStandBy(answers.reports, options) : remainStandby(answers);
    });
  return async () => {
    const byDisk = decideRole(disk, null, options, () => ASK);
    if (byDisk.kind === 'standby') await checkCodeWithPeers(config, byDisk.cluster?.clusterId);
    if (byDisk.kind !== 'ask') return byDisk;
    const answers = await probePeers(config);
    const mayBootstrap = !disk.hasLog && disk.isUnused && peers.includes(url);
    return mayBootstrap ? decideWithBackup(config, options.initialUrls, answers, decide) : decide(answers);
  };
}

/**
 * Rejects if a peer says that this cluster needs newer code. No answer is needed: the leader never activates older code, and
 * a member stops at the first entry that it cannot apply.
 */
export async function checkCodeWithPeers(config: ReplicaConfig, clusterId: string | undefined): Promise<void> {
  for (const report of (await withTimeout(probePeers(config), config.electionTimeoutMs))?.reports ?? [])
    if (report.clusterId === clusterId) refuseOlderCode(config, requiredBy(report));
}

function probePeers({ url, peers, dial, secrets }: ReplicaConfig): Promise<ProbeResult> {
  return probeMachines(
    peers.filter((peer) => peer !== url),
    { ...dial, secrets },
  );
}

function requiredBy({ revision = 0, commands }: ClusterReport): AppCode {
  return { version: revision, commands };
}

/** One member with another secret may be the one that is wrong. */
function refuseWrongSecret({ machines, referred = [] }: ProbeResult): StartRefusal | null {
  const members = [...machines, ...referred].filter(({ kind }) => kind === 'member');
  if (members.length === 0 || !members.every(({ secretDiffers }) => secretDiffers)) return null;
  const urls = members.map(({ url }) => url).join(', ');
  return { kind: 'refuse', error: new ClusterError('wrong-secret', `the cluster at ${urls} has a different secret`) };
}

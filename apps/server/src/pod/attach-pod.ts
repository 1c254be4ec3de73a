/** Attaches Kubernetes to a server: the scale of its StatefulSet, the cluster record, and the wait for a quorum at a stop. */

import { bareReport } from '@understudy/cluster/internal/peers';
import { type ClusterReport, formatId } from '@understudy/cluster/internal/tables';
import { failureTolerance } from '@understudy/membership';
import type { Config } from '../config/config.js';
import type { StatefulSetConfig } from '../config/pod-options.js';
import { surveyPods } from '../kubernetes/pod-survey.js';
import { RecordWatch } from '../kubernetes/record-watch.js';
import { StatefulSet } from '../kubernetes/stateful-set.js';
import { reportOf } from '../member/open/open-member.js';
import type { Attachment, AttachmentHost, ClusterMode } from '../modes/attachment.js';
import { holdForQuorum } from './quorum-hold.js';

export function attachPod(host: AttachmentHost, config: Config, pod: StatefulSetConfig): Attachment {
  const { logger, peerPort, mode } = host;
  const set = new StatefulSet(host, pod);
  const watch = new RecordWatch(
    {
      logger,
      set,
      cluster: () => clusterOf(mode()),
      failureTolerance: () => toleranceOf(mode()),
      survey: (urls) => surveyPods(pod, urls, peerPort.dial),
    },
    pod,
  );
  return {
    check: watch,
    replicas: set,
    whyUnconfirmed: () => watch.whyNotReady(),
    problem: () => watch.problem,
    configureMember: (given, start) => set.storageDefaults.applyTo(given, start),
    beforeStop: async (whyNoVoterMayStop) => {
      if (!set.isStopping) await holdForQuorum({ logger, set, mode, whyNoVoterMayStop }, config);
    },
    stop: () => {
      set.stop();
      watch.stop();
    },
  };
}

function clusterOf(mode: ClusterMode | null): ClusterReport | null {
  if (mode?.kind === 'peer') return reportOf(mode.member) ?? bareReport(formatId(mode.member.clusterId));
  if (mode?.kind !== 'standby') return null;
  const { cluster, registered } = mode.loop;
  return cluster === null || registered ? cluster : { ...cluster, leaderId: '' };
}

function toleranceOf(mode: ClusterMode | null): number | null {
  if (mode?.kind !== 'peer' || !mode.member.node.isLeader) return null;
  const view = mode.services.ladder.executor.view();
  return view.leadershipConfirmed && view.committedInTerm ? failureTolerance(view) : null;
}

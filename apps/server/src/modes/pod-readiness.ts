/** Connects the check of a pod's cluster to whatever mode the process is in. */

import { type BootstrapMode, bareReport } from '@understudy/cluster/internal';
import { failureTolerance } from '@understudy/membership';
import { type ClusterReport, formatId } from '@understudy/state-machine';
import { surveyPods } from '../kubernetes/pod-survey.js';
import { RecordWatch } from '../kubernetes/record-watch.js';
import type { StatefulSet } from '../kubernetes/stateful-set.js';
import { reportOf } from '../member/open/open-member.js';
import type { PeerPort } from '../peers/peer-port.js';
import type { Logger } from '../telemetry/logger.js';
import type { PeerMode } from './peer-mode.js';
import type { StandbyMode } from './standby-mode.js';

type CurrentMode = PeerMode | StandbyMode | BootstrapMode | null;

interface PodReadinessDeps {
  readonly logger: Logger;
  readonly peerPort: PeerPort;
  readonly mode: () => CurrentMode;
}

export function watchRecord({ logger, peerPort, mode }: PodReadinessDeps, set: StatefulSet): RecordWatch {
  return new RecordWatch(
    {
      logger,
      set,
      cluster: () => clusterOf(mode()),
      failureTolerance: () => toleranceOf(mode()),
      survey: (urls) => surveyPods(set.pod, urls, peerPort.dial),
      onChecked: (problem) => {
        const current = mode();
        if (current?.kind === 'peer') current.services.member.podProblem = problem;
      },
    },
    set.pod,
  );
}

function clusterOf(mode: CurrentMode): ClusterReport | null {
  if (mode?.kind === 'peer') return reportOf(mode.member) ?? bareReport(formatId(mode.member.clusterId));
  if (mode?.kind !== 'standby') return null;
  const { cluster, registered } = mode.loop;
  return cluster === null || registered ? cluster : { ...cluster, leaderId: '' };
}

function toleranceOf(mode: CurrentMode): number | null {
  if (mode?.kind !== 'peer' || !mode.member.node.isLeader) return null;
  const view = mode.services.ladder.executor.view();
  return view.leadershipConfirmed && view.committedInTerm ? failureTolerance(view) : null;
}

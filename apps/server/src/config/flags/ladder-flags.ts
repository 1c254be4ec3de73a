/** Flags for the role of a machine and for automatic membership. */
import { resolvePolicy } from '@understudy/membership';
import type { FlagGroup } from './flag.js';

const policy = resolvePolicy();

export const LADDER_FLAGS: FlagGroup = {
  heading: 'Standbys, learners and voters',
  flags: [
    {
      name: 'role',
      own: true,
      kind: 'text',
      value: 'role',
      choices: ['any', 'standby-only'],
      help: '"any", or "standby-only": this machine is never made a member',
    },
    {
      name: 'zone',
      own: true,
      kind: 'text',
      value: 'name',
      help: 'where this machine is; voters are spread over zones',
    },
    {
      name: 'cluster-secret-file',
      own: true,
      kind: 'text',
      value: 'file',
      help: 'a secret of at least 16 bytes, the same on all machines; while users are on, a new standby becomes a member only with it, with a checked peer certificate, or after "ctl standby approve"',
    },
    {
      name: 'on-removal',
      own: true,
      kind: 'text',
      value: 'what',
      choices: ['standby', 'exit'],
      help: 'what a removed member does: "standby": it becomes a standby; "exit": the process ends, as with etcd',
    },
    {
      name: 'leave-on-stop',
      own: true,
      kind: 'boolean',
      value: 'bool',
      help: 'at SIGTERM or SIGINT, hand over leadership and vote before stopping: for machines that do not return with their data. /readyz then holds a rollout until a voter may stop',
    },
    {
      name: 'leave-timeout',
      own: true,
      kind: 'duration',
      value: 'duration',
      range: [1000, 86_400_000],
      help: 'how long a stop waits for the member to leave; it waits for a successor for half of that. Choose less than the time after which the process is killed',
    },
    {
      name: 'standby-mode',
      own: true,
      kind: 'text',
      value: 'mode',
      choices: ['auto', 'redirect', 'forward'],
      help: 'how a standby serves clients: "redirect" (307), "forward", or "auto": it forwards gRPC and WebSocket and redirects the rest',
    },
    {
      name: 'policy',
      own: true,
      kind: 'policy',
      value: 'name=value ...',
      help: 'settings of the policy of a cluster that has none yet; later, "ctl policy set"',
    },
    {
      name: 'max-learners',
      kind: 'count',
      value: 'count',
      range: [1, 64],
      flagOnly: true,
      help: `most learners in the cluster; the same as --policy maxLearners= (default: ${policy.ok && policy.policy.maxLearners})`,
    },
    {
      name: 'new-member',
      own: true,
      kind: 'text',
      value: 'role',
      choices: ['join', 'voter'],
      help: 'what "member add" makes of a member that is to vote: "join": a learner that votes once it is in sync; "voter": a voter at once, as in etcd',
    },
    {
      name: 'learner-source',
      own: true,
      kind: 'text',
      value: 'who',
      choices: ['leader', 'voter'],
      help: 'who sends snapshots to learners: "voter": a voter that is in sync, or the leader if that fails; "leader": always the leader. The flag of the member that leads counts',
    },
    {
      name: 'learner-bytes-per-second',
      own: true,
      kind: 'count',
      value: 'bytes',
      range: [64 * 1024, 2 ** 40],
      help: 'most that all learners together are sent to catch up; less while writes would take longer for it, but not while a voter is silent. The flag of the member that leads counts',
    },
    {
      name: 'max-staleness',
      own: true,
      kind: 'duration',
      value: 'duration',
      range: [0, 3_600_000],
      help: 'on a learner or reader, refuse serializable reads whose data may be older; 0 for never',
    },
    {
      name: 'strict-reconfig-check',
      kind: 'boolean',
      value: 'bool',
      help: 'refuse membership changes that could lose the quorum',
    },
  ],
};

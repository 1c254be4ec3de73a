/** Flags for the name, the data directory, the URLs and the log output of a process. */
import type { FlagGroup } from './flag.js';

export const CLIENT_PORT = 2379;
export const PEER_PORT = 2380;

export const MEMBER_FLAGS: FlagGroup = {
  heading: 'Member',
  flags: [
    { name: 'name', kind: 'text', value: 'name', default: 'default', help: 'human-readable name of this member' },
    {
      name: 'config-file',
      kind: 'text',
      value: 'file',
      flagOnly: true,
      help: 'YAML with names of flags as keys, and client-transport-security and peer-transport-security as in etcd; the command line and the environment win',
    },
    {
      name: 'data-dir',
      kind: 'text',
      value: 'directory',
      indirect: true,
      help: 'where the data is kept (default: NAME.understudy)',
    },
    {
      name: 'listen-client-urls',
      kind: 'urls',
      value: 'urls',
      indirect: true,
      help: `where to listen for clients: gRPC, JSON over HTTP, and WebSocket. Port 0: the system chooses one; unix://PATH and unixs://PATH: a unix socket (default: http://localhost:${CLIENT_PORT})`,
    },
    {
      name: 'listen-client-http-urls',
      kind: 'urls',
      value: 'urls',
      indirect: true,
      help: 'more URLs for clients, which are not published to the cluster; HTTP stays at the others too',
    },
    {
      name: 'advertise-client-urls',
      kind: 'urls',
      value: 'urls',
      indirect: true,
      help: 'client URLs published to the cluster (default: those listened on, with the peer host for 0.0.0.0, and without loopback if there are others)',
    },
    {
      name: 'listen-peer-urls',
      kind: 'urls',
      value: 'urls',
      indirect: true,
      help: `where to listen for other members (default: at --initial-advertise-peer-urls, or else http://localhost:${PEER_PORT})`,
    },
    {
      name: 'initial-advertise-peer-urls',
      kind: 'urls',
      value: 'urls',
      indirect: true,
      help: 'peer URLs published to the cluster (default: those listened on)',
    },
    {
      name: 'listen-metrics-urls',
      kind: 'urls',
      value: 'urls',
      indirect: true,
      help: 'more URLs for /metrics, /livez and /readyz of this process',
    },
    {
      name: 'stop-delay',
      own: true,
      kind: 'duration',
      value: 'duration',
      range: [0, 600_000],
      default: 0,
      help: 'how long the server goes on serving after SIGTERM or SIGINT, so that a load balancer that is told at the same time, such as a service of Kubernetes, has dropped it when it stops',
    },
    {
      name: 'metrics',
      kind: 'text',
      value: 'extent',
      choices: ['basic', 'extensive'],
      default: 'basic',
      help: '"basic" or "extensive": also how long each gRPC call took, by method',
    },
    {
      name: 'log-level',
      kind: 'text',
      value: 'level',
      choices: ['debug', 'info', 'warn', 'error', 'fatal', 'silent'],
      default: 'info',
      help: 'the least level that is logged: debug, info, warn, error, fatal or silent; the flag also takes "panic" for fatal',
    },
    {
      name: 'log-format',
      kind: 'text',
      value: 'format',
      choices: ['json', 'console', 'pretty'],
      indirect: true,
      help: '"json", with etcd\'s names of fields, or "console" (default: console on a terminal)',
    },
    {
      name: 'log-outputs',
      kind: 'list',
      value: 'outputs',
      default: ['stderr'],
      indirect: true,
      help: 'stderr, stdout or files',
    },
  ],
};

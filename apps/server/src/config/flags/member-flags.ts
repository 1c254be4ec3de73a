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
      help: 'YAML file with flag names as keys, plus the sections client-transport-security and peer-transport-security as in etcd; the command line and the environment take precedence',
    },
    {
      name: 'data-dir',
      kind: 'text',
      value: 'directory',
      indirect: true,
      help: 'path of the data directory (default: NAME.understudy)',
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
      help: 'additional client URLs, which are not advertised; the other client URLs still serve HTTP',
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
      help: 'additional URLs that serve /metrics, /livez and /readyz of this process',
    },
    {
      name: 'stop-delay',
      own: true,
      kind: 'duration',
      value: 'duration',
      range: [0, 600_000],
      default: 0,
      help: 'how long to keep serving after SIGTERM or SIGINT, so that a load balancer or Kubernetes Service can remove this server before it shuts down',
    },
    {
      name: 'metrics',
      kind: 'text',
      value: 'extent',
      choices: ['basic', 'extensive'],
      default: 'basic',
      help: '"basic", or "extensive" to add gRPC latency by method',
    },
    {
      name: 'log-level',
      kind: 'text',
      value: 'level',
      choices: ['debug', 'info', 'warn', 'error', 'fatal', 'silent'],
      default: 'info',
      help: 'minimum log level: debug, info, warn, error, fatal or silent; the flag also takes "panic" for fatal',
    },
    {
      name: 'log-format',
      kind: 'text',
      value: 'format',
      choices: ['json', 'console', 'pretty'],
      indirect: true,
      help: '"json", with etcd\'s field names, or "console" (default: console on a terminal)',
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

/** Flags for the name, the data directory, the URLs and the log output of a process. */
import type { FlagGroup } from './flag.js';

export const MEMBER_FLAGS: FlagGroup = {
  heading: 'Member',
  flags: [
    { name: 'name', kind: 'text', value: 'name', fallback: 'default', help: 'human-readable name of this member' },
    {
      name: 'config-file',
      kind: 'text',
      value: 'file',
      help: 'YAML with names of flags as keys, and client-transport-security and peer-transport-security as in etcd; the command line and the environment win',
    },
    { name: 'data-dir', kind: 'text', value: 'directory', help: 'where the data is kept (default: NAME.understudy)' },
    {
      name: 'listen-client-urls',
      kind: 'text',
      value: 'urls',
      fallback: 'http://localhost:2379',
      help: 'where to listen for clients: gRPC, JSON over HTTP, and WebSocket. Port 0: the system chooses one; unix://PATH and unixs://PATH: a unix socket',
    },
    {
      name: 'listen-client-http-urls',
      kind: 'text',
      value: 'urls',
      help: 'more URLs for clients, which are not published to the cluster; HTTP stays at the others too',
    },
    {
      name: 'advertise-client-urls',
      kind: 'text',
      value: 'urls',
      help: 'client URLs published to the cluster (default: those listened on, with the peer host for 0.0.0.0, and without loopback if there are others)',
    },
    {
      name: 'listen-peer-urls',
      kind: 'text',
      value: 'urls',
      help: 'where to listen for other members (default: at --initial-advertise-peer-urls, or else http://localhost:2380)',
    },
    {
      name: 'initial-advertise-peer-urls',
      kind: 'text',
      value: 'urls',
      help: 'peer URLs published to the cluster (default: those listened on)',
    },
    {
      name: 'listen-metrics-urls',
      kind: 'text',
      value: 'urls',
      help: 'more URLs for /metrics, /livez and /readyz of this process',
    },
    {
      name: 'metrics',
      kind: 'text',
      value: 'extent',
      fallback: 'basic',
      help: '"basic" or "extensive": also how long each gRPC call took, by method',
    },
    {
      name: 'log-level',
      kind: 'text',
      value: 'level',
      fallback: 'info',
      help: 'debug, info, warn, error, panic, fatal or silent',
    },
    {
      name: 'log-format',
      kind: 'text',
      value: 'format',
      help: '"json", with etcd\'s names of fields, or "console" (default: console on a terminal)',
    },
    {
      name: 'log-outputs',
      kind: 'text',
      value: 'outputs',
      fallback: 'stderr',
      help: 'stderr, stdout or files, separated by commas',
    },
  ],
};

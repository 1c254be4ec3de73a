/** Flags for the limits of client requests and for client connections. */
import { MAX_TIMER_MS } from '@understudy/rpc-server';
import { type FlagGroup, INTERVAL_RANGE_MS } from './flag.js';

/** With its envelope and the entries before it, a request must fit into one message between members. */
const MAX_REQUEST_BYTES = 10 * 1024 ** 2;

export const CLIENT_FLAGS: FlagGroup = {
  heading: 'Clients',
  flags: [
    {
      name: 'max-request-bytes',
      kind: 'count',
      value: 'bytes',
      range: [1024, MAX_REQUEST_BYTES],
      default: 1.5 * 1024 ** 2,
      lenient: {},
      help: 'maximum request size, up to 10 MiB',
    },
    {
      name: 'max-txn-ops',
      kind: 'count',
      value: 'count',
      default: 128,
      help: 'maximum number of operations in a transaction',
    },
    {
      name: 'max-concurrent-streams',
      kind: 'count',
      value: 'count',
      range: [1, 2 ** 32 - 1],
      default: 10_000,
      lenient: { zero: 'max' },
      help: 'maximum number of concurrent calls and streams per gRPC connection',
    },
    {
      name: 'grpc-keepalive-min-time',
      kind: 'duration',
      value: 'duration',
      range: [0, MAX_TIMER_MS],
      default: 5000,
      lenient: {},
      indirect: true,
      help: 'minimum interval between pings from a gRPC client with active calls; a client that pings more often is disconnected',
    },
    {
      name: 'grpc-keepalive-interval',
      kind: 'duration',
      value: 'duration',
      range: [0, MAX_TIMER_MS],
      default: 7_200_000,
      lenient: {},
      indirect: true,
      help: 'idle time after which a gRPC client is pinged; 0 disables pings',
    },
    {
      name: 'grpc-keepalive-timeout',
      kind: 'duration',
      value: 'duration',
      range: [0, MAX_TIMER_MS],
      default: 20_000,
      lenient: {},
      indirect: true,
      help: 'how long a gRPC client has to answer a ping before it is disconnected; 0 disables pings',
    },
    {
      name: 'watch-progress-notify-interval',
      kind: 'interval',
      value: 'duration',
      range: INTERVAL_RANGE_MS,
      default: 600_000,
      lenient: { zero: 'default' },
      indirect: true,
      help: 'how often a watch that asked for progress gets a notification while nothing changes; also --experimental-watch-progress-notify-interval',
    },
    {
      name: 'host-whitelist',
      kind: 'list',
      value: 'hosts',
      indirect: true,
      help: 'additional Host header values to accept from HTTP clients; * for any',
    },
    {
      name: 'cors',
      kind: 'list',
      value: 'origins',
      indirect: true,
      help: 'additional origins allowed by CORS; * for any',
    },
    {
      name: 'console',
      kind: 'boolean',
      value: 'bool',
      own: true,
      default: true,
      help: 'serve the web console at /console',
    },
  ],
};

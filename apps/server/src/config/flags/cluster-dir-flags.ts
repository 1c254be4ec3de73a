/** Flags for a cluster that runs from the folder of `ctl init`. */
import type { FlagGroup } from './flag.js';

export const CLUSTER_DIR_FLAGS: FlagGroup = {
  heading: 'Cluster folder',
  flags: [
    {
      name: 'cluster-dir',
      kind: 'text',
      value: 'directory',
      own: true,
      indirect: true,
      help: 'the folder that "ctl init" has made, from which this machine gets its settings and issues its certificate; all other settings take precedence',
    },
    {
      name: 'drill',
      kind: 'boolean',
      value: 'bool',
      own: true,
      default: false,
      help: "with --cluster-dir, serve a copy of the newest backup on 127.0.0.1, with the folder's TLS and login; it calls no machine of the folder, and writes no backups",
    },
    {
      name: 'machines',
      kind: 'list',
      value: 'hosts',
      own: true,
      indirect: true,
      help: 'with --cluster-dir, the host names or addresses of the machines that bootstrap the cluster, and through which the others find it',
    },
    {
      name: 'cert-hosts',
      kind: 'list',
      value: 'hosts',
      own: true,
      indirect: true,
      help: "with --cluster-dir, further names or addresses for this machine's certificate, such as a load balancer's",
    },
    {
      name: 'cert-lifetime',
      kind: 'duration',
      value: 'duration',
      own: true,
      range: [5000, 3650 * 86_400_000],
      default: 90 * 86_400_000,
      indirect: true,
      help: "with --cluster-dir, how long this machine's certificate is valid; it is renewed after half of that time",
    },
  ],
};

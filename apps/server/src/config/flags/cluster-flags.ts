/** Flags for joining a cluster or starting a new one. */
import type { FlagGroup } from './flag.js';

export const CLUSTER_FLAGS: FlagGroup = {
  heading: 'Cluster',
  flags: [
    {
      name: 'initial-cluster',
      kind: 'text',
      value: 'name=url,...',
      help: 'the members of the first start (default: this one alone)',
    },
    {
      name: 'initial-cluster-state',
      kind: 'text',
      value: 'state',
      fallback: 'new',
      help: '"new" for a bootstrap, "existing" to join a cluster that has added this member',
    },
    {
      name: 'initial-cluster-token',
      kind: 'text',
      value: 'token',
      fallback: 'understudy-cluster',
      help: 'keeps clusters with equal URLs apart',
    },
    {
      name: 'join',
      own: true,
      kind: 'text',
      value: 'urls',
      help: 'client or peer URLs of a cluster to take part in, as whatever it needs: standby, learner or voter',
    },
    {
      name: 'bootstrap-expect',
      own: true,
      kind: 'count',
      value: 'count',
      help: 'how many machines of --join, which then has peer URLs, are the voters of a new cluster; the others are standbys',
    },
    {
      name: 'discovery-srv',
      kind: 'text',
      value: 'domain',
      help: 'at the first start, find the peers by DNS, in place of --join: the SRV records _etcd-server._tcp and _etcd-server-ssl._tcp of this domain',
    },
    {
      name: 'discovery-srv-name',
      kind: 'text',
      value: 'suffix',
      help: 'look for _etcd-server-SUFFIX._tcp instead',
    },
    {
      name: 'discovery-token',
      kind: 'text',
      value: 'token',
      help: "etcd's v3 discovery: the token under which the first members of a new cluster find each other; etcd's older --discovery is refused",
    },
    {
      name: 'discovery-endpoints',
      kind: 'text',
      value: 'urls',
      help: 'the cluster that they use for that, an etcd or one of ours',
    },
    {
      name: 'discovery-request-timeout',
      kind: 'text',
      value: 'duration',
      fallback: '5s',
      help: 'how long one question to it may take',
    },
    {
      name: 'discovery-insecure-transport',
      kind: 'boolean',
      value: 'bool',
      fallback: 'true',
      help: 'endpoints without a scheme have no TLS, unless one of the next four flags is given',
    },
    {
      name: 'discovery-insecure-skip-tls-verify',
      kind: 'boolean',
      value: 'bool',
      fallback: 'false',
      help: 'do not check its certificate',
    },
    { name: 'discovery-cacert', kind: 'text', value: 'file', help: 'authorities that sign its certificate, PEM' },
    { name: 'discovery-cert', kind: 'text', value: 'file', help: 'certificate shown to it, PEM' },
    { name: 'discovery-key', kind: 'text', value: 'file', help: 'its private key, PEM' },
    {
      name: 'discovery-user',
      kind: 'text',
      value: 'name',
      help: 'user there: NAME:PASSWORD, or NAME with --discovery-password',
    },
    { name: 'discovery-password', kind: 'text', value: 'password', help: 'password of that user' },
    {
      name: 'force-new-cluster',
      kind: 'boolean',
      value: 'bool',
      fallback: 'false',
      help: 'if a quorum is lost for ever: make this survivor a cluster of one, with the data that it has. Remove the flag after that start',
    },
  ],
};

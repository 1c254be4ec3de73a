/** Flags for joining a cluster or starting a new one. */
import { type FlagGroup, INTERVAL_RANGE_MS } from './flag.js';

export const CLUSTER_FLAGS: FlagGroup = {
  heading: 'Cluster',
  flags: [
    {
      name: 'initial-cluster',
      kind: 'list',
      value: 'name=url,...',
      help: 'the members of the first start, each as NAME=PEER_URL (default: this one alone)',
    },
    {
      name: 'initial-cluster-state',
      kind: 'text',
      value: 'state',
      choices: ['new', 'existing'],
      help: '"new" for a bootstrap, "existing" to join a cluster that has added this member',
    },
    { name: 'initial-cluster-token', kind: 'text', value: 'token', help: 'keeps clusters with equal URLs apart' },
    {
      name: 'join',
      own: true,
      kind: 'urls',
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
    { name: 'discovery-srv-name', kind: 'text', value: 'suffix', help: 'look for _etcd-server-SUFFIX._tcp instead' },
    {
      name: 'discovery-token',
      kind: 'text',
      value: 'token',
      help: "etcd's v3 discovery: the token under which the first members of a new cluster find each other; etcd's older --discovery is refused",
    },
    {
      name: 'discovery-endpoints',
      kind: 'list',
      value: 'urls',
      help: 'the discovery service: an etcd, or a cluster of ours',
    },
    {
      name: 'discovery-request-timeout',
      kind: 'interval',
      value: 'duration',
      range: INTERVAL_RANGE_MS,
      help: 'how long one request to the discovery service may take',
    },
    {
      name: 'discovery-insecure-transport',
      kind: 'boolean',
      value: 'bool',
      help: 'endpoints without a scheme have no TLS, unless a certificate is given or its check is turned off',
    },
    {
      name: 'discovery-insecure-skip-tls-verify',
      kind: 'boolean',
      value: 'bool',
      help: 'do not check the certificate of the discovery service',
    },
    {
      name: 'discovery-cacert',
      kind: 'text',
      value: 'file',
      help: 'authorities that sign the certificate of the discovery service, PEM',
    },
    { name: 'discovery-cert', kind: 'text', value: 'file', help: 'certificate shown to the discovery service, PEM' },
    { name: 'discovery-key', kind: 'text', value: 'file', help: 'private key of --discovery-cert, PEM' },
    {
      name: 'discovery-user',
      kind: 'text',
      value: 'name',
      help: 'user of the discovery service: NAME:PASSWORD, or NAME with --discovery-password',
    },
    { name: 'discovery-password', kind: 'text', value: 'password', help: 'password of --discovery-user' },
    {
      name: 'force-new-cluster',
      kind: 'boolean',
      value: 'bool',
      help: 'if a quorum is lost for ever: make this survivor a cluster of one, with the data that it has. Remove the flag after that start',
    },
  ],
};

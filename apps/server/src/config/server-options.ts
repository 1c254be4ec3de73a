// Generated from flags/ by `npm run generate:flags`. Do not edit.
import type { PolicySettings } from '@understudy/membership';

/** The flags of the command, in camel case. The name of a time ends with its unit. */
export interface ServerOptions {
  /** Human-readable name of this member. Default: "default". */
  readonly name?: string;
  /** Where the data is kept. Default: NAME.understudy. */
  readonly dataDir?: string;
  /**
   * Where to listen for clients: gRPC, JSON over HTTP, and WebSocket. Port 0: the system chooses one; unix://PATH
   * and unixs://PATH: a unix socket. Default: http://localhost:2379.
   */
  readonly listenClientUrls?: readonly string[];
  /** More URLs for clients, which are not published to the cluster; HTTP stays at the others too. */
  readonly listenClientHttpUrls?: readonly string[];
  /**
   * Client URLs published to the cluster. Default: those listened on, with the peer host for 0.0.0.0, and without
   * loopback if there are others.
   */
  readonly advertiseClientUrls?: readonly string[];
  /** Where to listen for other members. Default: at initialAdvertisePeerUrls, or else http://localhost:2380. */
  readonly listenPeerUrls?: readonly string[];
  /** Peer URLs published to the cluster. Default: those listened on. */
  readonly initialAdvertisePeerUrls?: readonly string[];
  /** More URLs for /metrics, /livez and /readyz of this process. */
  readonly listenMetricsUrls?: readonly string[];
  /**
   * How long the server goes on serving after SIGTERM or SIGINT, so that a load balancer that is told at the same
   * time, such as a service of Kubernetes, has dropped it when it stops. From 0 to 600000. Default: 0.
   */
  readonly stopDelayMs?: number;
  /** "basic" or "extensive": also how long each gRPC call took, by method. Default: "basic". */
  readonly metrics?: 'basic' | 'extensive';
  /** The least level that is logged: debug, info, warn, error, fatal or silent. Default: "info". */
  readonly logLevel?: 'debug' | 'info' | 'warn' | 'error' | 'fatal' | 'silent';
  /** "json", with etcd's names of fields, or "console". Default: console on a terminal. */
  readonly logFormat?: 'json' | 'console' | 'pretty';
  /** stderr, stdout or files. Default: ["stderr"]. */
  readonly logOutputs?: readonly string[];
  /** The members of the first start, each as NAME=PEER_URL. Default: this one alone. */
  readonly initialCluster?: readonly string[];
  /** "new" for a bootstrap, "existing" to join a cluster that has added this member. Default: "new". */
  readonly initialClusterState?: 'new' | 'existing';
  /** Keeps clusters with equal URLs apart. Default: "understudy-cluster". */
  readonly initialClusterToken?: string;
  /**
   * Client or peer URLs of a cluster to take part in, as whatever it needs: standby, learner or voter; a name
   * stands for all its addresses.
   */
  readonly join?: readonly string[];
  /**
   * The machines of join, which then has peer URLs, bootstrap a cluster if all of them answer that they never had
   * one.
   */
  readonly bootstrap?: boolean;
  /** How many machines of join, which then has peer URLs, are the voters of a new cluster; the others are standbys. */
  readonly bootstrapExpect?: number;
  /**
   * This is a pod of a StatefulSet: name, URLs and peers follow from that, and the number of voters from its
   * replicas. Default: false.
   */
  readonly statefulset?: boolean;
  /** The most voters of a StatefulSet, an odd number; further pods stand by. From 1 to 9. Default: 3. */
  readonly statefulsetVoters?: number;
  /** The full name of the headless Service, as SERVICE.NAMESPACE.svc.cluster.local. Default: from /etc/hosts. */
  readonly statefulsetDomain?: string;
  /**
   * The folder with the files token, ca.crt and namespace of the pod's service account. Default:
   * "/var/run/secrets/kubernetes.io/serviceaccount".
   */
  readonly statefulsetAccountDir?: string;
  /**
   * At the first start, find the peers by DNS, in place of join: the SRV records _etcd-server._tcp and
   * _etcd-server-ssl._tcp of this domain.
   */
  readonly discoverySrv?: string;
  /** Look for _etcd-server-SUFFIX._tcp instead. */
  readonly discoverySrvName?: string;
  /**
   * etcd's v3 discovery: the token under which the first members of a new cluster find each other; etcd's older
   * --discovery is refused.
   */
  readonly discoveryToken?: string;
  /** The discovery service: an etcd, or a cluster of ours. */
  readonly discoveryEndpoints?: readonly string[];
  /** How long one request to the discovery service may take. From 100 to 2073600000. Default: 5000. */
  readonly discoveryRequestTimeoutMs?: number;
  /**
   * Endpoints without a scheme have no TLS, unless a certificate is given or its check is turned off. Default:
   * true.
   */
  readonly discoveryInsecureTransport?: boolean;
  /** Do not check the certificate of the discovery service. Default: false. */
  readonly discoveryInsecureSkipTlsVerify?: boolean;
  /** Authorities that sign the certificate of the discovery service, PEM. */
  readonly discoveryCacert?: string;
  /** Certificate shown to the discovery service, PEM. */
  readonly discoveryCert?: string;
  /** Private key of discoveryCert, PEM. */
  readonly discoveryKey?: string;
  /** User of the discovery service: NAME:PASSWORD, or NAME with discoveryPassword. */
  readonly discoveryUser?: string;
  /** Password of discoveryUser. */
  readonly discoveryPassword?: string;
  /**
   * If a quorum is lost for ever: make this survivor a cluster of one, with the data that it has. Remove the flag
   * after that start. Default: false.
   */
  readonly forceNewCluster?: boolean;
  /** "any", or "standby-only": this machine is never made a member. Default: "any". */
  readonly role?: 'any' | 'standby-only';
  /** Where this machine is; voters are spread over zones. */
  readonly zone?: string;
  /**
   * A secret of at least 16 bytes, the same on all machines; while users are on, a new standby becomes a member
   * only with it, with a checked peer certificate, or after "ctl standby approve".
   */
  readonly clusterSecretFile?: string;
  /**
   * What a removed member does: "standby": it becomes a standby; "exit": the process ends, as with etcd. Default:
   * "standby".
   */
  readonly onRemoval?: 'standby' | 'exit';
  /**
   * At SIGTERM or SIGINT, hand over leadership and vote before stopping: for machines that do not return with their
   * data. /readyz then holds a rollout until a voter may stop. Default: false.
   */
  readonly leaveOnStop?: boolean;
  /**
   * How long a stop waits for the member to leave; it waits for a successor for half of that. Choose less than the
   * time after which the process is killed. From 1000 to 86400000. Default: 30000.
   */
  readonly leaveTimeoutMs?: number;
  /**
   * How a standby serves clients: "redirect" (307), "forward", or "auto": it forwards gRPC and WebSocket and
   * redirects the rest. Default: "auto".
   */
  readonly standbyMode?: 'auto' | 'redirect' | 'forward';
  /** Settings of the policy of a cluster that has none yet; later, "ctl policy set". */
  readonly policy?: PolicySettings;
  /**
   * What "member add" makes of a member that is to vote: "join": a learner that votes once it is in sync; "voter":
   * a voter at once, as in etcd. Default: "join".
   */
  readonly newMember?: 'join' | 'voter';
  /**
   * Who sends snapshots to learners: "voter": a voter that is in sync, or the leader if that fails; "leader":
   * always the leader. The flag of the member that leads counts. Default: "voter".
   */
  readonly learnerSource?: 'leader' | 'voter';
  /**
   * Most that all learners together are sent to catch up; less while writes would take longer for it, but not while
   * a voter is silent. The flag of the member that leads counts. From 65536 to 1099511627776. Default: 268435456.
   */
  readonly learnerBytesPerSecond?: number;
  /**
   * On a learner or reader, refuse serializable reads whose data may be older; 0 for never. From 0 to 3600000.
   * Default: 0.
   */
  readonly maxStalenessMs?: number;
  /** Refuse membership changes that could lose the quorum. Default: true. */
  readonly strictReconfigCheck?: boolean;
  /** Time between heartbeats of a leader. From 1 to 10000. Default: 100. */
  readonly heartbeatIntervalMs?: number;
  /**
   * Silence of the leader after which a member stands for election; at least 5 heartbeats. From 50 to 50000.
   * Default: 1000.
   */
  readonly electionTimeoutMs?: number;
  /** Entries applied between two compactions of the log. From 1 to 10000000. Default: 10000. */
  readonly snapshotCount?: number;
  /** Entries kept in the log for slow members when it is compacted. From 1 to 10000000. Default: 5000. */
  readonly snapshotCatchupEntries?: number;
  /**
   * Size at which the log is compacted, however few its entries; 0 for a quarter of the quota, within 16 and 256
   * MiB; it is less on a disk with little room. From 1048576 to 1099511627776. Default: 0.
   */
  readonly maxLogBytes?: number;
  /** Size of the state at which writes are refused; 0 for the default, -1 for none. Default: 2147483648. */
  readonly quotaBackendBytes?: number;
  /** "periodic" or "revision": what autoCompactionRetention counts. Default: "periodic". */
  readonly autoCompactionMode?: 'periodic' | 'revision';
  /** History kept by automatic compaction: hours or a duration, or revisions; 0 turns it off. Default: "0". */
  readonly autoCompactionRetention?: string;
  /** Room that is released when the disk is full, so that the member can start again; 0 for none. Default: 16777216. */
  readonly ballastBytes?: number;
  /**
   * What stores the log of a new data directory: "segments", which is faster, or "level"; a directory keeps its
   * engine. Default: "segments".
   */
  readonly walEngine?: 'segments' | 'level';
  /** Sync the high-water record at every write, not every 100 ms. Default: false. */
  readonly walParanoid?: boolean;
  /**
   * How often this member verifies all records on its disk, and repairs corrupt ones from its peers; 0 for never.
   * From 0 to 2073600000. Default: 86400000.
   */
  readonly scrubIntervalMs?: number;
  /**
   * Before serving, compare the hash of its keys with those of its peers, and refuse to start if they differ.
   * Default: false.
   */
  readonly initialCorruptCheck?: boolean;
  /**
   * How often the leader compares the hashes of all members; a difference raises the alarm CORRUPT; 0 for never.
   * From 100 to 2073600000. Default: 0.
   */
  readonly corruptCheckTimeMs?: number;
  /** The leader compares the hashes of all members after each compaction. Default: false. */
  readonly compactHashCheckEnabled?: boolean;
  /**
   * How often the leader looks for a new compaction, with compactHashCheckEnabled. From 100 to 2073600000. Default:
   * 60000.
   */
  readonly compactHashCheckTimeMs?: number;
  /**
   * Where backups go: file:///DIRECTORY, or s3://BUCKET/PREFIX with the parameters endpoint, region, path-style and
   * timeout.
   */
  readonly backupUrl?: string;
  /** How often the changes are uploaded. From 100 to 2073600000. Default: 10000. */
  readonly backupIntervalMs?: number;
  /** How often a full backup is made. From 1000 to 9007199254740991. Default: 43200000. */
  readonly backupFullIntervalMs?: number;
  /**
   * How long each state can be restored; the last good chain is never deleted. From 1000 to 9007199254740991.
   * Default: 604800000.
   */
  readonly backupRetentionMs?: number;
  /** Keys of 64 hexadecimal digits, one on each line: the first encrypts backups, and all decrypt. */
  readonly backupKeyFile?: string;
  /**
   * Whether a cluster that this machine bootstraps starts from the newest backup: never, always, or if-any exists.
   * Default: "never".
   */
  readonly backupRestore?: 'never' | 'always' | 'if-any';
  /**
   * How long all members run a new release before the cluster raises its version, which ends the way back. Default:
   * 3600000.
   */
  readonly clusterVersionDelayMs?: number;
  /** Holds the cluster at this version while one member has the flag. From 1 to 5. Default: 5. */
  readonly maxClusterVersion?: number;
  /** Largest request accepted, up to 10 MiB. From 1024 to 10485760. Default: 1572864. */
  readonly maxRequestBytes?: number;
  /** Most operations in a transaction. Default: 128. */
  readonly maxTxnOps?: number;
  /** Most calls and streams of one gRPC connection at once. From 1 to 4294967295. Default: 10000. */
  readonly maxConcurrentStreams?: number;
  /**
   * How often a gRPC client may ping while it has calls; more often ends its connection. From 0 to 2147483647.
   * Default: 5000.
   */
  readonly grpcKeepaliveMinTimeMs?: number;
  /** Silence after which a gRPC client is pinged; 0 turns it off. From 0 to 2147483647. Default: 7200000. */
  readonly grpcKeepaliveIntervalMs?: number;
  /**
   * How long a pinged gRPC client has to answer before its connection is closed; 0: it is not pinged. From 0 to
   * 2147483647. Default: 20000.
   */
  readonly grpcKeepaliveTimeoutMs?: number;
  /**
   * How often a watch that asked for progress gets a notification while nothing changes. From 100 to 2073600000.
   * Default: 600000.
   */
  readonly watchProgressNotifyIntervalMs?: number;
  /** More Host names to accept from HTTP clients; * for any. */
  readonly hostWhitelist?: readonly string[];
  /** Web origins to accept besides our own; * for any. */
  readonly cors?: readonly string[];
  /** Serve the web console at /console. Default: true. */
  readonly console?: boolean;
  /** Certificate shown to clients, PEM; for https URLs. */
  readonly certFile?: string;
  /** Private key of certFile, PEM. */
  readonly keyFile?: string;
  /** Authorities, PEM: clients must show a certificate that one of them has signed. */
  readonly trustedCaFile?: string;
  /** The common name of a client certificate says who calls. Default: false. */
  readonly clientCertAuth?: boolean;
  /** Certificate that a standby shows to the members to which it forwards clients. Default: certFile. */
  readonly clientCertFile?: string;
  /** Private key of clientCertFile, PEM. */
  readonly clientKeyFile?: string;
  /** Revoked certificates, DER or PEM: who shows one of them is refused. */
  readonly clientCrlFile?: string;
  /** Common names that clients may have in their certificates. */
  readonly clientCertAllowedCn?: readonly string[];
  /** Host names or addresses: the certificate of a client must be for one of them. */
  readonly clientCertAllowedHostname?: readonly string[];
  /** Without certFile: make a certificate, signed by itself, and keep it in the data directory. Default: false. */
  readonly autoTls?: boolean;
  /** Certificate shown to other members, PEM; for https URLs. */
  readonly peerCertFile?: string;
  /** Private key of peerCertFile, PEM. */
  readonly peerKeyFile?: string;
  /** Authorities, PEM: other members must show a certificate that one of them has signed. */
  readonly peerTrustedCaFile?: string;
  /** As peerTrustedCaFile, which it needs. Default: false. */
  readonly peerClientCertAuth?: boolean;
  /** Certificate that this member shows when it dials others. Default: peerCertFile. */
  readonly peerClientCertFile?: string;
  /** Private key of peerClientCertFile, PEM. */
  readonly peerClientKeyFile?: string;
  /** Revoked certificates, DER or PEM: a member that shows one of them is refused. */
  readonly peerCrlFile?: string;
  /** Common names that members may have in their certificates. */
  readonly peerCertAllowedCn?: readonly string[];
  /** Host names or addresses: the certificate of a member must be for one of them. */
  readonly peerCertAllowedHostname?: readonly string[];
  /**
   * As autoTls, for other members, whose certificates are then not checked: it encrypts, and proves nothing.
   * Default: false.
   */
  readonly peerAutoTls?: boolean;
  /**
   * How long a certificate that is signed by itself is valid; after that, the next start makes another. From 1 to
   * 100. Default: 1.
   */
  readonly selfSignedCertValidityYears?: number;
  /** Oldest version of TLS: TLS1.2 or TLS1.3. Default: "TLS1.2". */
  readonly tlsMinVersion?: 'TLS1.2' | 'TLS1.3';
  /** Newest version of TLS: TLS1.2 or TLS1.3. Default: "TLS1.3". */
  readonly tlsMaxVersion?: 'TLS1.2' | 'TLS1.3';
  /** Cipher suites of TLS, in Go's or OpenSSL's names. */
  readonly cipherSuites?: readonly string[];
  /**
   * A cluster that never had users gets the user root with this password, and serves no client until authentication
   * is on.
   */
  readonly initialRootPasswordFile?: string;
  /** Tokens of clients: "simple", or "jwt,sign-method=RS256,pub-key=file,priv-key=file,ttl=5m". Default: "simple". */
  readonly authToken?: string;
  /** How long a simple token is valid after its last use. From 1 to 10000000. Default: 300. */
  readonly authTokenTtlSeconds?: number;
  /**
   * How long the hash of a new password takes, 4 to 20: each step doubles it; hashes are made with scrypt, in less
   * time than bcrypt takes at that cost. From 4 to 20. Default: 10.
   */
  readonly bcryptCost?: number;
  /** Send a span of each sampled call to an OpenTelemetry collector. Default: false. */
  readonly enableDistributedTracing?: boolean;
  /** The collector, which takes OTLP over gRPC: HOST:PORT, or https://HOST:PORT for TLS. Default: "localhost:4317". */
  readonly distributedTracingAddress?: string;
  /** Service.name of the spans. Default: "etcd". */
  readonly distributedTracingServiceName?: string;
  /** Service.instance.id of the spans. Default: name. */
  readonly distributedTracingInstanceId?: string;
  /**
   * How many of a million calls without a traceparent are sampled; for the others, the caller decides. From 0 to
   * 1000000. Default: 0.
   */
  readonly distributedTracingSamplingRate?: number;
}

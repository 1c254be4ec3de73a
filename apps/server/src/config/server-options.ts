// Generated from flags/ by `npm run generate`. Do not edit.
import type { PolicySettings } from '@understudy/membership';

/** The flags of the command, in camel case. The name of a time ends with its unit. */
export interface ServerOptions {
  /** Human-readable name of this member. Default: "default". */
  readonly name?: string;
  /** Path of the data directory. Default: NAME.understudy. */
  readonly dataDir?: string;
  /**
   * Where to listen for clients: gRPC, JSON over HTTP, and WebSocket. Port 0: the system chooses one; unix://PATH
   * and unixs://PATH: a unix socket. Default: http://localhost:2379; with join, this machine's address if a voter
   * serves other hosts, and https if it has a certificate.
   */
  readonly listenClientUrls?: readonly string[];
  /** Additional client URLs, which are not advertised; the other client URLs still serve HTTP. */
  readonly listenClientHttpUrls?: readonly string[];
  /**
   * Client URLs published to the cluster. Default: those listened on, with the peer host for 0.0.0.0, and without
   * loopback if there are others.
   */
  readonly advertiseClientUrls?: readonly string[];
  /**
   * Where to listen for other members. Default: at initialAdvertisePeerUrls, or else like the default of
   * listenClientUrls, with port 2380.
   */
  readonly listenPeerUrls?: readonly string[];
  /** Peer URLs published to the cluster. Default: those listened on. */
  readonly initialAdvertisePeerUrls?: readonly string[];
  /** Additional URLs that serve /metrics, /livez and /readyz of this process. */
  readonly listenMetricsUrls?: readonly string[];
  /**
   * How long to keep serving after SIGTERM or SIGINT, so that a load balancer or Kubernetes Service can remove this
   * server before it shuts down. From 0 to 600000. Default: 0.
   */
  readonly stopDelayMs?: number;
  /** "basic", or "extensive" to add gRPC latency by method. Default: "basic". */
  readonly metrics?: 'basic' | 'extensive';
  /** Minimum log level: debug, info, warn, error, fatal or silent. Default: "info". */
  readonly logLevel?: 'debug' | 'info' | 'warn' | 'error' | 'fatal' | 'silent';
  /** "json", with etcd's field names, or "console". Default: console on a terminal. */
  readonly logFormat?: 'json' | 'console' | 'pretty';
  /** stderr, stdout or files. Default: ["stderr"]. */
  readonly logOutputs?: readonly string[];
  /** A call that takes longer is logged as slow, unless it waits by design. From 1 to 86400000. Default: 300. */
  readonly warningUnaryRequestDurationMs?: number;
  /** A range or read-only transaction that takes longer is logged as slow too. From 1 to 86400000. Default: 100. */
  readonly warningApplyDurationMs?: number;
  /**
   * The folder that "ctl init" has made, from which this machine gets its settings and issues its certificate; all
   * other settings take precedence.
   */
  readonly clusterDir?: string;
  /**
   * With clusterDir, serve a copy of the newest backup on 127.0.0.1, with the folder's TLS and login; it calls no
   * machine of the folder, and writes no backups. Default: false.
   */
  readonly drill?: boolean;
  /**
   * With clusterDir, the host names or addresses of the machines that bootstrap the cluster, and through which the
   * others find it.
   */
  readonly machines?: readonly string[];
  /** With clusterDir, further names or addresses for this machine's certificate, such as a load balancer's. */
  readonly certHosts?: readonly string[];
  /**
   * With clusterDir, how long this machine's certificate is valid; it is renewed after half of that time. From 5000
   * to 315360000000. Default: 7776000000.
   */
  readonly certLifetimeMs?: number;
  /** Initial members for bootstrapping, each as NAME=PEER_URL. Default: only this member. */
  readonly initialCluster?: readonly string[];
  /** "new" for a bootstrap, "existing" to join a cluster that has added this member. Default: "new". */
  readonly initialClusterState?: 'new' | 'existing';
  /** Distinguishes clusters that are bootstrapped with the same URLs. Default: "understudy-cluster". */
  readonly initialClusterToken?: string;
  /**
   * In a cluster that was never written to, refuse clients until "ctl migrate cutover" opens it; no effect on a
   * cluster with data. Default: false.
   */
  readonly awaitMigration?: boolean;
  /**
   * Client or peer URLs of a cluster to join, in the role that it needs: standby, learner or voter; a DNS name
   * expands to all its addresses.
   */
  readonly join?: readonly string[];
  /**
   * Bootstrap a cluster from the machines in join, which must list peer URLs, if all of them report that they never
   * belonged to one.
   */
  readonly bootstrap?: boolean;
  /**
   * Number of machines in join, which must list peer URLs, that become the initial voters; the others become
   * standbys.
   */
  readonly bootstrapExpect?: number;
  /**
   * Run as a StatefulSet pod: derive the name, URLs and peers from the pod, and the number of voters from the
   * replica count. Default: false.
   */
  readonly statefulset?: boolean;
  /**
   * Maximum number of voters in a StatefulSet, an odd number; additional pods become standbys. From 1 to 9.
   * Default: 3.
   */
  readonly statefulsetVoters?: number;
  /** Fully qualified name of the headless Service, as SERVICE.NAMESPACE.svc.cluster.local. Default: from /etc/hosts. */
  readonly statefulsetDomain?: string;
  /**
   * Service account directory, with the files token, ca.crt and namespace. Default:
   * "/var/run/secrets/kubernetes.io/serviceaccount".
   */
  readonly statefulsetAccountDir?: string;
  /**
   * Default of autoCompactionRetention for a cluster that began with a StatefulSet default; older data keeps its
   * history.
   */
  readonly statefulsetAutoCompactionRetentionMs?: number;
  /** Default of quotaBackendBytes for a cluster that began with a StatefulSet default; older data keeps its quota. */
  readonly statefulsetQuotaBackendBytes?: number;
  /**
   * At the first start, find the peers by DNS, in place of join: the SRV records _etcd-server._tcp and
   * _etcd-server-ssl._tcp of this domain.
   */
  readonly discoverySrv?: string;
  /** Look for _etcd-server-SUFFIX._tcp instead. */
  readonly discoverySrvName?: string;
  /**
   * etcd v3 discovery token, under which the initial members find each other; etcd's older --discovery is not
   * supported.
   */
  readonly discoveryToken?: string;
  /** Endpoints of the discovery service: an etcd or Understudy cluster. */
  readonly discoveryEndpoints?: readonly string[];
  /** Timeout of each request to the discovery service. From 100 to 2073600000. Default: 5000. */
  readonly discoveryRequestTimeoutMs?: number;
  /**
   * Use plaintext for endpoints without a scheme, unless a certificate is set or verification is disabled. Default:
   * true.
   */
  readonly discoveryInsecureTransport?: boolean;
  /** Do not verify the certificate of the discovery service. Default: false. */
  readonly discoveryInsecureSkipTlsVerify?: boolean;
  /** CA certificates for verifying the discovery service, PEM. */
  readonly discoveryCacert?: string;
  /** Client certificate for the discovery service, PEM. */
  readonly discoveryCert?: string;
  /** Private key of discoveryCert, PEM. */
  readonly discoveryKey?: string;
  /** User of the discovery service: NAME:PASSWORD, or NAME with discoveryPassword. */
  readonly discoveryUser?: string;
  /** Password of discoveryUser. */
  readonly discoveryPassword?: string;
  /**
   * After a permanent loss of quorum, turn this member into a single-member cluster with its current data, unless
   * the backups may be newer. Remove the flag after that start. Default: false.
   */
  readonly forceNewCluster?: boolean;
  /** "any", or "standby-only": this machine is never made a member. Default: "any". */
  readonly role?: 'any' | 'standby-only';
  /** Failure zone of this machine; voters are spread across zones. */
  readonly zone?: string;
  /**
   * Shared secret of at least 16 bytes, or a list of them during a rotation; a standby needs one of the leader's, a
   * verified peer certificate or "ctl standby approve" to become a member.
   */
  readonly clusterSecretFile?: string;
  /**
   * What a removed member does: "standby" to become a standby, or "exit" to shut down as etcd does. Default:
   * "standby".
   */
  readonly onRemoval?: 'standby' | 'exit';
  /**
   * On SIGTERM or SIGINT, hand over leadership and vote before shutting down; for machines with ephemeral storage.
   * /readyz then blocks a rollout until a voter can safely stop. Default: false.
   */
  readonly leaveOnStop?: boolean;
  /**
   * How long a shutdown waits for the member to leave, up to half of it for a replacement, or a pod for the quorum
   * to spare it. Set it below the grace period after which the process is killed. From 1000 to 86400000. Default:
   * 30000.
   */
  readonly leaveTimeoutMs?: number;
  /**
   * How a standby serves clients: "redirect" (307), "forward", or "auto": it forwards gRPC, WebSocket and requests
   * with credentials, and redirects the rest. With clusterDir the default is "forward". Default: "auto".
   */
  readonly standbyMode?: 'auto' | 'redirect' | 'forward';
  /** Initial membership policy, for a cluster that has none yet; change it later with "ctl policy set". */
  readonly policy?: PolicySettings;
  /**
   * How "member add" adds a voter: "join" as a learner that is promoted once in sync, or "voter" immediately, as in
   * etcd. Default: "join".
   */
  readonly newMember?: 'join' | 'voter';
  /**
   * Which member sends snapshots to learners: "voter" for an in-sync voter, with the leader as fallback, or
   * "leader". The current leader's value applies. Default: "voter".
   */
  readonly learnerSource?: 'leader' | 'voter';
  /**
   * Total catch-up bandwidth for all learners; throttled further if it would slow writes, unless a voter is
   * unreachable. The current leader's value applies. From 65536 to 1099511627776. Default: 268435456.
   */
  readonly learnerBytesPerSecond?: number;
  /**
   * On a learner or reader, refuse serializable reads and watches if the data may be older than this; 0 for no
   * limit. From 0 to 3600000. Default: 0.
   */
  readonly maxStalenessMs?: number;
  /** Refuse membership changes that could lose the quorum. Default: true. */
  readonly strictReconfigCheck?: boolean;
  /** Time between leader heartbeats. From 1 to 10000. Default: 100. */
  readonly heartbeatIntervalMs?: number;
  /**
   * Time without leader contact before a member starts an election; at least 5 heartbeats. From 50 to 50000.
   * Default: 1000.
   */
  readonly electionTimeoutMs?: number;
  /** Number of applied entries between log compactions. From 1 to 10000000. Default: 10000. */
  readonly snapshotCount?: number;
  /**
   * Number of entries kept after a log compaction so that slow members can catch up. From 1 to 10000000. Default:
   * 5000.
   */
  readonly snapshotCatchupEntries?: number;
  /**
   * Log size that triggers a compaction regardless of the entry count; 0 for a quarter of the quota, clamped to
   * between 16 and 256 MiB; reduced when free disk space is low. From 1048576 to 1099511627776. Default: 0.
   */
  readonly maxLogBytes?: number;
  /** Size of the state at which writes are refused; 0 for the default, -1 for none. Default: 2147483648. */
  readonly quotaBackendBytes?: number;
  /** "periodic" or "revision": what autoCompactionRetention counts. Default: "periodic". */
  readonly autoCompactionMode?: 'periodic' | 'revision';
  /** History kept by automatic compaction: hours or a duration, or revisions; 0 turns it off. Default: "0". */
  readonly autoCompactionRetention?: string;
  /**
   * Reserved disk space that is released when the disk is full, so that the member can restart; 0 for none.
   * Default: 16777216.
   */
  readonly ballastBytes?: number;
  /**
   * Log storage engine for a new data directory: "segments", which is faster, or "level"; an existing directory
   * keeps its engine. Default: "segments".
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
   * How often this member compares its keys with those of the voters, and repairs itself if a majority has others;
   * less often if that would take over 0.5% of a core; 0 for never. From 0 to 2073600000. Default: 60000.
   */
  readonly hashCheckIntervalMs?: number;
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
   * How often the leader checks for a new compaction, with compactHashCheckEnabled. From 100 to 2073600000.
   * Default: 60000.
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
  /** Encryption keys, 64 hexadecimal digits per line: the first encrypts backups, and all can decrypt. */
  readonly backupKeyFile?: string;
  /**
   * Whether a cluster that this machine bootstraps starts from the newest backup: never, always, or if-any exists.
   * Default: "never".
   */
  readonly backupRestore?: 'never' | 'always' | 'if-any';
  /** Where backupRestore reads, if not from backupUrl; it is used once, and nothing is written there. */
  readonly backupRestoreUrl?: string;
  /**
   * The timeline that backupRestore reads, once; needed if several clusters made backups under the prefix at the
   * same time. From 1 to 999999.
   */
  readonly backupRestoreTimeline?: number;
  /**
   * How long all members must run a new release before the cluster version is raised; after that, a downgrade is
   * not possible. Default: 3600000.
   */
  readonly clusterVersionDelayMs?: number;
  /** Cap the cluster version at this value while any member has the flag. From 1 to 6. Default: 6. */
  readonly maxClusterVersion?: number;
  /** Maximum request size, up to 10 MiB. From 1024 to 10485760. Default: 1572864. */
  readonly maxRequestBytes?: number;
  /** Maximum number of operations in a transaction. Default: 128. */
  readonly maxTxnOps?: number;
  /** Maximum number of concurrent calls and streams per gRPC connection. From 1 to 4294967295. Default: 10000. */
  readonly maxConcurrentStreams?: number;
  /**
   * Minimum interval between pings from a gRPC client with active calls; a client that pings more often is
   * disconnected. From 0 to 2147483647. Default: 5000.
   */
  readonly grpcKeepaliveMinTimeMs?: number;
  /** Idle time after which a gRPC client is pinged; 0 disables pings. From 0 to 2147483647. Default: 7200000. */
  readonly grpcKeepaliveIntervalMs?: number;
  /**
   * How long a gRPC client has to answer a ping before it is disconnected; 0 disables pings. From 0 to 2147483647.
   * Default: 20000.
   */
  readonly grpcKeepaliveTimeoutMs?: number;
  /**
   * How often a watch that asked for progress gets a notification while nothing changes. From 100 to 2073600000.
   * Default: 600000.
   */
  readonly watchProgressNotifyIntervalMs?: number;
  /** Additional Host header values to accept from HTTP clients; * for any. */
  readonly hostWhitelist?: readonly string[];
  /** Additional origins allowed by CORS; * for any. */
  readonly cors?: readonly string[];
  /** Serve the web console at /console. Default: true. */
  readonly console?: boolean;
  /** Server certificate for https client URLs, PEM. */
  readonly certFile?: string;
  /** Private key of certFile, PEM. */
  readonly keyFile?: string;
  /** CA certificates, PEM; clients must present a certificate signed by one of them. */
  readonly trustedCaFile?: string;
  /** Authenticate clients by the common name (CN) of their certificate. Default: false. */
  readonly clientCertAuth?: boolean;
  /** Client certificate that a standby presents to members when it forwards requests. Default: certFile. */
  readonly clientCertFile?: string;
  /** Private key of clientCertFile, PEM. */
  readonly clientKeyFile?: string;
  /** Certificate revocation list (CRL) for clients, DER or PEM. */
  readonly clientCrlFile?: string;
  /** Common names allowed in client certificates. */
  readonly clientCertAllowedCn?: readonly string[];
  /** Host names or addresses; a client certificate must be valid for one of them. */
  readonly clientCertAllowedHostname?: readonly string[];
  /** Without certFile, generate a self-signed certificate and store it in the data directory. Default: false. */
  readonly autoTls?: boolean;
  /** Certificate for https peer URLs, PEM. */
  readonly peerCertFile?: string;
  /** Private key of peerCertFile, PEM. */
  readonly peerKeyFile?: string;
  /** CA certificates, PEM; peers must present a certificate signed by one of them. */
  readonly peerTrustedCaFile?: string;
  /** Require certificates from peers; needs peerTrustedCaFile, which already implies it. Default: false. */
  readonly peerClientCertAuth?: boolean;
  /** Client certificate for outgoing peer connections. Default: peerCertFile. */
  readonly peerClientCertFile?: string;
  /** Private key of peerClientCertFile, PEM. */
  readonly peerClientKeyFile?: string;
  /** Certificate revocation list (CRL) for peers, DER or PEM. */
  readonly peerCrlFile?: string;
  /** Common names allowed in peer certificates. */
  readonly peerCertAllowedCn?: readonly string[];
  /** Host names or addresses; a peer certificate must be valid for one of them. */
  readonly peerCertAllowedHostname?: readonly string[];
  /** Like autoTls, for peers: traffic is encrypted, but peers are not authenticated. Default: false. */
  readonly peerAutoTls?: boolean;
  /**
   * Validity period of self-signed certificates; the server replaces one in its last hour. From 1 to 100. Default:
   * 100.
   */
  readonly selfSignedCertValidityYears?: number;
  /** Minimum TLS version: TLS1.2 or TLS1.3. Default: "TLS1.2". */
  readonly tlsMinVersion?: 'TLS1.2' | 'TLS1.3';
  /** Maximum TLS version: TLS1.2 or TLS1.3. Default: "TLS1.3". */
  readonly tlsMaxVersion?: 'TLS1.2' | 'TLS1.3';
  /** TLS cipher suites, by their Go or OpenSSL names. */
  readonly cipherSuites?: readonly string[];
  /**
   * In a cluster that never had users, create the user root with this password, and serve no client until
   * authentication is enabled.
   */
  readonly initialRootPasswordFile?: string;
  /**
   * Never serve clients without authentication: if it is disabled, give root the password of
   * initialRootPasswordFile and enable it; refuse "auth disable". Default: false.
   */
  readonly requireAuth?: boolean;
  /**
   * On a voter, give root the password of initialRootPasswordFile in the whole cluster. Remove the flag after that
   * start. Default: false.
   */
  readonly resetRootPassword?: boolean;
  /**
   * Authentication token type: "simple", or "jwt,sign-method=RS256,pub-key=file,priv-key=file,ttl=5m". Default:
   * "simple".
   */
  readonly authToken?: string;
  /** How long a simple token is valid after its last use. From 1 to 10000000. Default: 300. */
  readonly authTokenTtlSeconds?: number;
  /**
   * Cost of hashing new passwords, 4 to 20; each step doubles the time. Hashes use scrypt, and take less time than
   * bcrypt at the same cost. From 4 to 20. Default: 10.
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
   * Samples per million calls without a traceparent; other calls follow the caller's sampling decision. From 0 to
   * 1000000. Default: 0.
   */
  readonly distributedTracingSamplingRate?: number;
}

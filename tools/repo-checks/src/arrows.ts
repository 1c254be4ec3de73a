// The table of allowed imports between packages (ARCHITECTURE.md draws it). Every import that is not listed here is an
// error. The table has no cycle, which a test checks. The folders of a package's `src/` are in the order in which they
// build on each other.

/** A workspace package, by its folder, with the workspace packages that its `src/` may import. */
export interface Layer {
  readonly folder: string;
  readonly name: string;
  /** Packages that the published code may import. */
  readonly imports: readonly string[];
  /**
   * Those of `imports` that the build includes in the package: development dependencies, which users do not install.
   */
  readonly bundled: readonly string[];
  /** Further packages that tests and examples may import. They may form cycles, since they are not published. */
  readonly testImports: readonly string[];
  /** Pure: `src/` imports nothing at all from outside, not even `node:*`. */
  readonly pure: boolean;
  /**
   * The folders of `src/`, lowest first: a file imports its own folder and those before it. Files directly in `src/` may
   * import every folder, and no folder imports them. Empty if the package has no such order.
   */
  readonly folders: readonly string[];
  /** Files directly in `src/` that every folder may import. */
  readonly shared: readonly string[];
  /** The only folders of `src/` whose files may import each other in a cycle; `.` is `src/` itself. Add none. */
  readonly cyclesIn: readonly string[];
  /** Terms of higher layers, which no line of `src/` may contain, not even in a comment. */
  readonly foreignTerms: readonly RegExp[];
}

/** A row names packages without their scope. */
type LayerRow = Partial<Omit<Layer, 'folder' | 'name'>>;

/** The key-value store, its command lines and Kubernetes. JavaScript's own `keys` and the `flags:` of a file are not meant. */
const SERVER_TERMS = [
  /etcd|mvcc|(?<!\.)\bkeys\b(?!\(\): (Map|Set)Iterator)/i,
  /\b(understudy)?ctl\b|\bflags?\b(?!: ')|(?<![\w-])--[a-z][a-z-]+/i,
  /kube|k8s|stateful-?set|\bpods?\b/i,
];

const ROWS: Readonly<Record<string, LayerRow>> = {
  'packages/raft-core': { pure: true, cyclesIn: ['.'] },
  'packages/membership': {
    pure: true,
    testImports: ['testbed'],
    folders: ['view', 'policy', 'fitness', 'rules', 'planner', 'commands', 'diagnosis', 'autopilot', 'internal'],
    cyclesIn: ['view', 'planner'],
  },
  'packages/waiting': {},
  'packages/code-cache': {},
  'packages/store': {},
  'packages/protocol': { testImports: ['testbed'] },
  'packages/text-files': { testImports: ['testbed'] },
  'packages/raft-node': {
    imports: ['raft-core'],
    testImports: ['store', 'testbed', 'transport-ws', 'wal-level'],
    folders: [
      'contracts',
      'wire',
      'requests',
      'log',
      'learners',
      'snapshots',
      'file-state-machine',
      'node',
      'testing',
      'internal',
    ],
  },
  'packages/wal-level': {
    imports: ['raft-core', 'raft-node', 'store'],
    testImports: ['testbed'],
    folders: ['records', 'contracts', 'checks', 'memory', 'log', 'segments', 'directory', 'database', 'testing'],
  },
  'packages/transport-ws': { imports: ['raft-core', 'raft-node'], testImports: ['testbed'] },
  'packages/cluster': {
    imports: ['membership', 'raft-core', 'raft-node', 'store', 'transport-ws', 'wal-level'],
    testImports: ['testbed'],
    folders: [
      'records',
      'runtime',
      'tables',
      'directory',
      'net',
      'identity',
      'peers',
      'bootstrap',
      'member',
      'registry',
      'ladder',
      'standby',
      'machine',
      'state',
      'channel',
      'replica',
      'testing',
      'internal',
    ],
    foreignTerms: SERVER_TERMS,
  },
  'packages/mvcc': {
    imports: ['store'],
    testImports: ['raft-node', 'testbed'],
    folders: [
      'contracts',
      'records',
      'collections',
      'key-index',
      'tables',
      'auth',
      'state',
      'leases',
      'requests',
      'history',
      'storage',
      'watch',
      'snapshot',
      'salvage',
      'internal',
    ],
    cyclesIn: ['key-index', 'watch'],
  },
  'packages/state-machine': {
    imports: ['cluster', 'mvcc', 'protocol', 'raft-core', 'raft-node', 'store'],
    testImports: ['testbed'],
    folders: ['records', 'tables', 'commands', 'store', 'database', 'integrity', 'salvage', 'internal'],
    cyclesIn: ['commands'],
  },
  'packages/data-dir': {
    imports: ['cluster', 'mvcc', 'raft-core', 'raft-node', 'state-machine', 'store', 'text-files', 'wal-level'],
    testImports: ['testbed'],
  },
  'packages/etcd-data': {
    imports: ['protocol', 'store'],
    folders: ['bolt', 'schema', 'member'],
    shared: ['etcd-data-error', 'etcd-state'],
  },
  'packages/backup': {
    imports: ['mvcc', 'store', 'text-files'],
    testImports: ['testbed'],
    folders: ['stores', 'format', 'archive', 'restore', 'making', 'internal'],
    shared: ['backup-error'],
  },
  'packages/rpc-server': {
    imports: ['protocol', 'text-files'],
    testImports: ['testbed'],
    folders: ['calls', 'node', 'memory', 'tls', 'http', 'http2', 'grpc', 'proxy', 'port', 'internal'],
    cyclesIn: ['memory', 'http2', 'grpc'],
  },
  'packages/client': {
    imports: ['protocol'],
    testImports: ['testbed'],
    folders: [
      'runtime',
      'contracts',
      'connections',
      'calls',
      'kv',
      'watch',
      'leases',
      'keyspace',
      'admin',
      'mirror',
      'client',
      'grpc',
      'node',
      'browser',
    ],
  },
  'apps/console': {
    imports: ['client', 'protocol'],
    testImports: ['testbed'],
    folders: ['session', 'ui', 'cluster', 'keys', 'leases', 'users', 'shell'],
  },
  'packages/embedded': {
    imports: ['client', 'cluster', 'server'],
    bundled: ['cluster', 'server'],
    testImports: ['ctl', 'testbed'],
    folders: ['contracts', 'link', 'member', 'coordination'],
  },
  'apps/ctl': {
    imports: [
      'backup',
      'client',
      'code-cache',
      'data-dir',
      'etcd-data',
      'membership',
      'mvcc',
      'protocol',
      'rpc-server',
      'store',
      'text-files',
      'wal-level',
    ],
    bundled: [
      'backup',
      'code-cache',
      'data-dir',
      'etcd-data',
      'membership',
      'mvcc',
      'rpc-server',
      'store',
      'wal-level',
    ],
    testImports: ['server', 'testbed'],
  },
  'apps/server': {
    imports: [
      'backup',
      'cluster',
      'code-cache',
      'data-dir',
      'membership',
      'mvcc',
      'protocol',
      'raft-core',
      'raft-node',
      'rpc-server',
      'state-machine',
      'store',
      'text-files',
      'transport-ws',
      'wal-level',
    ],
    bundled: ['code-cache'],
    testImports: ['client', 'ctl', 'testbed'],
    folders: [
      'net',
      'config',
      'telemetry',
      'process',
      'peers',
      'kubernetes',
      'bootstrap',
      'member',
      'auth',
      'security',
      'migration',
      'dispatch',
      'standby',
      'forwarding',
      'kv',
      'watch',
      'lease',
      'lock',
      'ladder',
      'maintenance',
      'backup',
      'status',
      'integrity',
      'console',
      'modes',
      'pod',
      'generations',
      'internal',
    ],
    shared: ['environment', 'version'],
  },
};

const scoped = (names: readonly string[] = []): string[] => names.map((name) => `@understudy/${name}`);

/** Every other package may import `waiting`, and must bundle it, since it is not published. */
const waitingFor = (folder: string): string[] => (folder === 'packages/waiting' ? [] : ['@understudy/waiting']);

export const LAYERS: readonly Layer[] = Object.entries(ROWS).map(([folder, row]) => ({
  folder,
  name: `@understudy/${folder.slice(folder.indexOf('/') + 1)}`,
  imports: [...scoped(row.imports), ...waitingFor(folder)],
  bundled: [...scoped(row.bundled), ...waitingFor(folder)],
  testImports: scoped(row.testImports),
  pure: row.pure ?? false,
  folders: row.folders ?? [],
  shared: row.shared ?? [],
  cyclesIn: row.cyclesIn ?? [],
  foreignTerms: row.foreignTerms ?? [],
}));

/** External packages that only one layer may import: all others use that layer's interface. */
export const OWNED_EXTERNALS: Readonly<Record<string, string>> = {
  level: '@understudy/store',
  'classic-level': '@understudy/store',
  'abstract-level': '@understudy/store',
};

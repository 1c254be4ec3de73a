// The named parts of the long tier. Split one that takes more than 45 minutes on two cores at its full size.
import { existsSync, readdirSync } from 'node:fs';
import { join, sep } from 'node:path';

interface Part {
  readonly about: string;
  readonly paths: RegExp;
}

/** A file belongs to the first part whose pattern matches its path. The last part takes the rest, so none is forgotten. */
const PARTS = {
  membership: {
    about: 'the planner on every small cluster, and on random sequences of events',
    paths: /^packages\/membership\//,
  },
  embedded: {
    about: 'copies of an app under faults, and beside Redis',
    paths: /^packages\/embedded\//,
  },
  install: { about: 'installs from a git URL, with each package manager', paths: /\/e2e\/install\./ },
  routes: {
    about: 'the client under faults, directly and behind proxies',
    paths: /^packages\/client\//,
  },
  packages: {
    about: 'the libraries under fuzzing and faults, and replicated apps',
    paths: /^packages\//,
  },
  server: { about: 'scaled replicas, damaged directories, the soak', paths: /^apps\/server\/test\/(?!e2e\/)/ },
  lives: { about: 'simulated runs of whole fleets', paths: /^tools\/simulator\/test\/lives\./ },
  mutants: { about: "the simulator's planted bugs", paths: /^tools\/simulator\/test\/mutants\./ },
  simulator: {
    about: 'simulated clusters under seeded faults',
    paths: /^tools\/simulator\/test\/(backups|claims|corruption|coverage|generations|shrink|slowness)\./,
  },
  scenarios: { about: 'simulated fleets with standbys, replacements and scaling', paths: /^tools\/simulator\// },
  ladder: {
    about: 'real processes that are activated, promoted and replaced',
    paths: /\/e2e\/(ladder|standby|replace-all|lost-zone|many-machines|operator-races|\w+-voter)/,
  },
  faults: {
    about: 'real processes under kills, power cuts, damage and full disks',
    paths: /\/e2e\/(damage|corruption|power-cut|.*-kills|killed-|member-faults|hostile-|small-|values\/)/,
  },
  extremes: { about: 'extreme requests at members with 512 MiB and a full store', paths: /\/e2e\/extremes\// },
  backups: {
    about: 'backups to an S3 server, under kills and compactions; a large undelete',
    paths: /\/e2e\/(backup|undelete)-/,
  },
  migrations: { about: 'migrations from a running etcd', paths: /\/e2e\/migrate/ },
  hosts: {
    about: "the manual's commands and people's mistakes, on booted hosts with systemd",
    paths: /^apps\/ctl\/test\/e2e\/manual-/,
  },
  console: { about: 'the web page in Chromium', paths: /^apps\/console\// },
  conformance: {
    about: 'comparisons with etcd 3.7',
    paths: /^tools\/(conformance|testbed)\/|\/e2e\/(etcd-flags|etcd-metrics|certificates|tokens)\./,
  },
  kubernetes: {
    about: "Kubernetes' storage tests and API server",
    paths: /^tools\/compat\/.*\/(kubernetes|apiserver)\./,
  },
  chart: { about: "the Helm chart under Kubernetes' own controllers", paths: /^tools\/compat\/.*\/chart\./ },
  'chart-a': { about: 'the chart in random sequences of faults', paths: /\/chart-random-a\./ },
  'chart-b': { about: 'the chart in more of them', paths: /\/chart-random-b\./ },
  'chart-memory': { about: "the memory of the chart's pods with a full store", paths: /\/chart-memory\./ },
  deploy: {
    about: 'the image, and Prometheus with the alert rules',
    paths: /^tools\/compat\/.*\/(container|monitoring)\./,
  },
  'etcd-tests': { about: "etcd's own end-to-end tests", paths: /^tools\/compat\/.*\/etcd-tests\./ },
  robustness: { about: "etcd's robustness checks", paths: /^tools\/compat\/.*\/robustness\./ },
  clients: { about: 'clients in Go, Java, Rust and Python', paths: /^tools\/compat\/.*\/clients\./ },
  programs: {
    about: 'Patroni, a Go program and kube-apiserver while every machine is replaced',
    paths: /^tools\/compat\/test\/e2e\/programs\./,
  },
  'other-nodes': {
    about: 'the ports, the peer transport and typed states on Node 22, 24 and the newest',
    paths: /\/other-nodes\./,
  },
  operations: { about: 'bootstrap, upgrades, the tour, and everything else', paths: /^/ },
} as const satisfies Record<string, Part>;

export type PartName = keyof typeof PARTS;

export const PART_NAMES = Object.keys(PARTS) as readonly PartName[];

/** The parts of the chart fail if writes pause for two seconds. */
export function needsIdleMachine(part: PartName): boolean {
  return part.startsWith('chart');
}

export function isPartName(name: string): name is PartName {
  return Object.hasOwn(PARTS, name);
}

/** One line for each part. */
export function describeParts(): string {
  return PART_NAMES.map((name) => `  ${name.padEnd(13)}${PARTS[name].about}`).join('\n');
}

export function partOf(path: string): PartName | undefined {
  return PART_NAMES.find((name) => PARTS[name].paths.test(path));
}

/** The files of the long tier, relative to the repository's `root`. */
export function longFiles(root: string): string[] {
  return testFiles(root).filter((path) => path.endsWith('.long.test.ts'));
}

function testFiles(root: string): string[] {
  return ['packages', 'apps', 'tools']
    .flatMap((group) => readdirSync(join(root, group)).map((name) => `${group}/${name}/test`))
    .filter((folder) => existsSync(join(root, folder)))
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map(
        (path) => `${folder}/${path.replaceAll(sep, '/')}`,
      ),
    );
}

/** Programs other than Node that tests need. A test that starts one of them must check here first. */
import { accessSync, appendFileSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';

/** Each with the Debian package that has it. */
const PACKAGES = {
  buildah: 'buildah',
  cargo: 'cargo',
  chromium: 'chromium',
  debootstrap: 'debootstrap',
  etcd: 'etcd-server',
  etcdctl: 'etcd-client',
  go: 'golang',
  haproxy: 'haproxy',
  ip: 'iproute2',
  javac: 'default-jdk',
  jq: 'jq',
  'kube-apiserver': 'none; Kubernetes has it among its server binaries',
  'kube-controller-manager': 'none; Kubernetes has it among its server binaries',
  mvn: 'maven',
  nft: 'nftables',
  nginx: 'nginx-light',
  openssl: 'openssl',
  pg_ctlcluster: 'postgresql',
  prometheus: 'prometheus',
  promtool: 'prometheus',
  protoc: 'protobuf-compiler',
  python3: 'python3-venv',
  'redis-server': 'redis-server',
  script: 'bsdutils',
  'systemd-analyze': 'systemd',
  'systemd-notify': 'systemd',
  'systemd-nspawn': 'systemd-container',
  unshare: 'util-linux',
} as const;

/** Those that Debian lacks or has too old, each with the package of conda-forge. */
const CONDA_PACKAGES = {
  coredns: 'coredns',
  helm: 'kubernetes-helm',
  'kube-apiserver': 'kubernetes-server',
  'kube-controller-manager': 'kubernetes-server',
  'kube-proxy': 'kubernetes-server',
  kubectl: 'kubernetes-client',
  rclone: 'rclone',
} as const;

export type Program = keyof typeof PACKAGES | keyof typeof CONDA_PACKAGES;

/** For `skipIf`: true if one of them is not on PATH. Each missing program is reported, since a skip is silent. */
export function lacks(...programs: readonly Program[]): boolean {
  const missing = programs.filter((program) => !isOnPath(program));
  for (const program of missing) reportLack(`what needs ${program}; install it (${packageOf(program)})`);
  return missing.length > 0;
}

/** Says which tests are skipped and why: at once, and in the summary of `npm test`. */
export function reportLack(text: string): void {
  console.warn(`SKIPPED: ${text}`);
  const file = process.env['LACKING_FILE'];
  if (file !== undefined) appendFileSync(file, `${text}\n`);
}

function packageOf(program: Program): string {
  if (program in PACKAGES) return `Debian package ${PACKAGES[program as keyof typeof PACKAGES]}`;
  return `conda-forge package ${CONDA_PACKAGES[program as keyof typeof CONDA_PACKAGES]}`;
}

function isOnPath(program: Program): boolean {
  return (process.env['PATH'] ?? '').split(delimiter).some((folder) => {
    try {
      accessSync(join(folder, program), constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}

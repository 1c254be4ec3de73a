/** Programs other than Node that tests need. A test that starts one of them must check here first. */
import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';

/** Each with the Debian package that has it. */
const PACKAGES = {
  cargo: 'cargo',
  etcd: 'etcd-server',
  etcdctl: 'etcd-client',
  go: 'golang',
  ip: 'iproute2',
  javac: 'default-jdk',
  mvn: 'maven',
  nft: 'nftables',
  openssl: 'openssl',
  protoc: 'protobuf-compiler',
  python3: 'python3-venv',
  'systemd-notify': 'systemd',
  unshare: 'util-linux',
} as const;

export type Program = keyof typeof PACKAGES;

/**
 * For `skipIf`: true if one of them is not on PATH. Each missing program is printed on standard error, since a skip is
 * silent.
 */
export function lacks(...programs: readonly Program[]): boolean {
  const missing = programs.filter((program) => !isOnPath(program));
  for (const program of missing) {
    console.warn(`SKIPPED: what needs ${program}, which is not installed (Debian package ${PACKAGES[program]})`);
  }
  return missing.length > 0;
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

// The configuration file of a new cluster folder. Its keys are the server's flags.
import { randomBytes } from 'node:crypto';

export const PASSWORD_FILE = 'root.password';
export const BACKUP_KEY_FILE = 'backup.key';

interface Settings {
  readonly machines: readonly string[];
  readonly certHosts: readonly string[];
  readonly backupUrl?: string;
  readonly kubernetes?: boolean;
}

const WITH_PASSWORDS = `# Clients must log in. The file has root's first password, which "ctl --cluster-dir" uses too.
require-auth: true
initial-root-password-file: ${PASSWORD_FILE}

# Old versions of keys are kept for this long.
auto-compaction-retention: 1h`;

const FOR_KUBERNETES = `# Clients need a certificate from "ctl certificate". Kubernetes compacts the history itself.
trusted-ca-file: ca.crt
client-cert-auth: true`;

export function settingsText({ machines, certHosts, backupUrl, kubernetes }: Settings): string {
  const list = (hosts: readonly string[]): string => `[${hosts.map((host) => JSON.stringify(host)).join(', ')}]`;
  return `# The settings of every machine. Any flag of "understudy help" can be a key, and files are relative to this folder.
# Each machine serves clients on port 2379 and peers on 2380, both with TLS, and metrics on 2381.

# "ctl bootstrap" makes these machines the first voters, and their number the activeSize. Any other machine is a standby.
# New machines and ctl find the cluster through this list, so update it when you replace machines.
machines: ${list(machines)}

# Further names for the machines' certificates, such as a load balancer's.
cert-hosts: ${list(certHosts)}

${kubernetes ? FOR_KUBERNETES : WITH_PASSWORDS}

# Encrypted backups go to s3://BUCKET/PREFIX, or to a volume that all machines mount.
${backupUrl === undefined ? '#backup-url: file:///var/backups/understudy' : `backup-url: ${JSON.stringify(backupUrl)}`}
backup-key-file: ${BACKUP_KEY_FILE}

# Data directories remember this value, and refuse a folder that has another one. Do not change it.
initial-cluster-token: ${randomBytes(8).toString('hex')}
`;
}

// init and certificate: make a cluster folder, and issue a client's certificate from it. Both work offline.
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CLUSTER_FILES } from '@understudy/data-dir/internal/cluster-dir';
import { MAX_VOTERS } from '@understudy/membership/internal';
import type { Command } from 'commander';
import { fromFlag } from '../backups/archive-flags.js';
import { hostList, readClusterDir } from '../cluster-dir/read-cluster-dir.js';
import { BACKUP_KEY_FILE, PASSWORD_FILE, settingsText } from '../cluster-dir/settings-text.js';
import { badArgs } from '../exit-code.js';
import { clusterDirOf, durationFlag } from '../global-flags.js';
import { lineWriter } from '../io.js';
import { shellArgument } from '../output/join-environment.js';
import type { RunContext } from '../run-context.js';

interface InitFlags {
  machines?: string;
  certHosts?: string;
  backupUrl?: string;
  kubernetes?: boolean;
}

const CA_LIFETIME_MS = 100 * 365 * 86_400_000;

export function addInitCommand(program: Command, { io }: RunContext): void {
  const append = (text: string, previous?: string): string => (previous ? `${previous},${text}` : text);
  const command = program
    .command('init')
    .description('make the folder from which all machines of a secured cluster run');
  command
    .argument('[words...]')
    .usage('[options] <directory>')
    .option('--machines <list>', 'host names or IP addresses of the first voters, comma separated', append)
    .option('--backup-url <url>', 'where encrypted backups go: s3://BUCKET/PREFIX or file:///DIRECTORY')
    .option('--cert-hosts <list>', "further names for the machines' certificates, such as a load balancer's", append)
    .option('--kubernetes', 'clients need a certificate instead of a password, and compact the history themselves')
    .addHelpText('after', '\nExample:\n  ctl init cluster --machines 10.0.0.1,10.0.0.2,10.0.0.3\n');
  command.action(async ([folder, ...rest]: string[], flags: InitFlags) => {
    if (!folder || rest.length > 0)
      throw badArgs('init takes one folder, as in: ctl init cluster --machines HOST,HOST,HOST');
    const { backupUrl, kubernetes = false } = flags;
    const machines = fromFlag('machines', () => voterList(flags.machines ?? ''));
    const certHosts = fromFlag('cert-hosts', () => (flags.certHosts ? hostList(flags.certHosts) : []));
    if (backupUrl !== undefined) {
      const { openStore } = await import('@understudy/backup');
      fromFlag('backup-url', () => openStore(backupUrl)).close();
    }
    const make = await (await import('@understudy/rpc-server/internal')).certificateMaker();
    const ca = make({ commonName: `Understudy CA ${randomHex(4)}`, usages: ['ca'], lifetimeMs: CA_LIFETIME_MS });
    createFiles(folder, {
      [CLUSTER_FILES.caCert]: ca.cert,
      [CLUSTER_FILES.caKey]: ca.key,
      ...(!kubernetes && { [PASSWORD_FILE]: `${randomHex(16)}\n` }),
      [BACKUP_KEY_FILE]: `${randomHex(32)}\n`,
      [CLUSTER_FILES.settings]: settingsText({ ...flags, machines, certHosts }),
    });
    lineWriter(io.stdout)(nextSteps(folder, machines, kubernetes));
    if (machines.length % 2 === 0) {
      lineWriter(io.stderr)(
        `Warning: ${machines.length} voters survive no more failures than ${machines.length - 1}; a standby need not be listed`,
      );
    }
  });
}

export function addCertificateCommand(program: Command, { io }: RunContext): void {
  const command = program
    .command('certificate')
    .description("write a client's NAME.crt and NAME.key, from --cluster-dir");
  command
    .argument('[words...]')
    .usage('[options] <name>')
    .option('--lifetime <duration>', 'how long it is valid', '3650d');
  command.action(async ([name = '', ...rest]: string[], { lifetime }: { lifetime: string }) => {
    if (!/^\w[\w.@-]{0,63}$/.test(name) || rest.length > 0) {
      throw badArgs('certificate takes one name of up to 64 letters, digits and "._@-", such as kube-apiserver');
    }
    const path = clusterDirOf(command, io.env);
    if (path === undefined) throw badArgs('certificate needs --cluster-dir, whose CA signs it');
    const folder = await readClusterDir(path);
    const lifetimeMs = Math.min(durationFlag('lifetime', lifetime), CA_LIFETIME_MS);
    const { cert, key, certificate } = await folder.clientCertificate(name, lifetimeMs);
    createFiles('.', { [`${name}.crt`]: cert, [`${name}.key`]: key });
    const end = new Date(certificate.validTo).toISOString();
    lineWriter(io.stdout)(
      `Wrote ${name}.crt and ${name}.key, valid until ${end}. The client also needs ${folder.caFile}`,
    );
    if (!folder.requiresCertificates) {
      lineWriter(io.stderr)(
        `Warning: this cluster ignores client certificates, since ${folder.file} has no trusted-ca-file; see "ctl init --kubernetes"`,
      );
    }
  });
}

function voterList(text: string): string[] {
  const hosts = hostList(text);
  const repeated = hosts.find((host, at) => hosts.indexOf(host) < at);
  if (repeated !== undefined) throw new Error(`${repeated} is listed twice`);
  if (hosts.length > MAX_VOTERS) throw new Error(`at most ${MAX_VOTERS} machines vote; standbys need not be listed`);
  return hosts;
}

function randomHex(bytes: number): string {
  return randomBytes(bytes).toString('hex');
}

/** Writes nothing if one of the files exists. Only certificates are public. */
function createFiles(folder: string, contents: Readonly<Record<string, string>>): void {
  const taken = Object.keys(contents).find((name) => existsSync(join(folder, name)));
  if (taken !== undefined)
    throw badArgs(`${join(folder, taken)} exists, and is never overwritten; choose another name`);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  for (const [name, content] of Object.entries(contents)) {
    writeFileSync(join(folder, name), content, {
      flag: 'wx',
      mode: name.endsWith('.crt') ? 0o644 : 0o600,
      flush: true,
    });
  }
}

function nextSteps(folder: string, machines: readonly string[], kubernetes: boolean): string {
  const flag = `--cluster-dir ${shellArgument(folder)}`;
  const credential = kubernetes ? `a certificate: ctl ${flag} certificate NAME` : `a user: ctl ${flag} user add NAME`;
  return `Created ${folder}. Whoever has this folder owns the cluster: keep it secret, and keep a spare copy.

1. Copy the folder to ${machines.join(', ')}, and to any standby.
2. On each machine, run: sudo ctl ${flag} service install
   Without systemd:      understudy ${flag}
3. Once, from anywhere:  ctl ${flag} bootstrap

Apps need only one of its files, ${CLUSTER_FILES.caCert}, and ${credential}`;
}

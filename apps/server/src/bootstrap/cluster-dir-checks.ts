/** Finds the usual mistakes with `--cluster-dir` before a start changes anything, and explains a start that waits. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  dataDirectoryOf,
  isUnused,
  makeDirectory,
  namesIn,
  readAddresses,
  readKnownMembers,
  readStandbyInfo,
} from '@understudy/cluster/internal/directory';
import { fetchAnswer, hostOf, MEMBERS_PATH } from '@understudy/cluster/internal/peers';
import type { ClusterReport } from '@understudy/cluster/internal/tables';
import { ConfigError } from '@understudy/data-dir';
import { TOKEN_FILE } from '@understudy/data-dir/internal/cluster-dir';
import { type Disk, systemDisk } from '@understudy/store';
import { readText, writeDurably } from '@understudy/store/internal';
import type { Config } from '../config/config.js';
import type { PeerPort } from '../peers/peer-port.js';
import type { Logger } from '../telemetry/logger.js';
import { otherUrls } from './sources/flags.js';

const NAME_HEADER = 'understudy-name';
const DEFAULT_SUFFIX = '.understudy';
const ASK_TIMEOUT_MS = 2000;
const EXPLAIN_EVERY_MS = 5000;
const OTHER_CA = /^UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)|SELF_SIGNED/;
const OUT_OF_DATE = /^CERT_(NOT_YET_VALID|HAS_EXPIRED)$/;
/** A peer port closes the connection of a caller whose certificate it does not trust. */
const CLOSED = /^(ECONNRESET|EPIPE|ERR_SSL_.*ALERT)/;

type Answer = { readonly url: string } & (
  | { readonly kind: 'unreachable' | 'other-ca' | 'out-of-date' | 'closed' }
  | { readonly kind: 'answered'; readonly name: unknown; readonly memberUrls: readonly string[] }
);

/** Throws ConfigError if the data directory is that of a cluster which did not run from this folder. */
export async function refuseOtherData({ dataDir, clusterToken, clusterDir }: Config, disk: Disk): Promise<void> {
  const token = await readText(join(dataDir, TOKEN_FILE), disk);
  if (token === clusterToken || !(await hasJoined(dataDir, disk))) return;
  const cause =
    token === undefined
      ? 'that ran without --cluster-dir, such as an earlier trial. To keep its data, start it as before, and restore a snapshot of it here'
      : `with another folder: its initial-cluster-token is ${token}, and ${clusterDir?.file} has ${clusterToken}. To keep its data, give --cluster-dir that folder`;
  throw ConfigError.forFlag(
    'data-dir',
    `${dataDir} belongs to a cluster ${cause}. Otherwise move the data directory away`,
  );
}

/** Throws ConfigError if data that belongs to a folder's cluster would be served without any TLS. */
export async function refuseForgottenFolder({ dataDir, clusterDir, peerTls }: Config): Promise<void> {
  if (clusterDir || peerTls || !existsSync(join(dataDir, TOKEN_FILE))) return;
  if (!(await hasJoined(dataDir, systemDisk))) return;
  throw ConfigError.forFlag(
    'cluster-dir',
    `the flag is missing, but ${dataDir} belongs to a cluster that runs from a folder; give that folder, or your own certificates. For a test copy, restore a backup into an empty directory with --drill`,
  );
}

/** Checks a new machine against the running ones, and ties its data directory to the folder. Throws ConfigError. */
export async function admitToClusterDir(config: Config, port: PeerPort, disk: Disk): Promise<void> {
  const { dataDir, name } = config;
  port.onMembersRequest(() => ({ [NAME_HEADER]: encodeURIComponent(name) }));
  if (await hasJoined(dataDir, disk)) return;
  if (config.clusterDir?.hasDefaultDataDir) await refuseFormerDirectory(config, port, disk);
  const listed = await ask(otherUrls(config), port);
  const foreign = listed.filter(({ kind }) => kind === 'other-ca');
  // If only a minority differs, the mistake may be theirs.
  if (2 * foreign.length > config.join.length && !listed.some(({ kind }) => kind === 'answered')) {
    throw ConfigError.forFlag('cluster-dir', describeOtherCa(foreign));
  }
  const known = [...config.join, ...config.advertisePeerUrls];
  const members = listed.flatMap((one) => (one.kind === 'answered' ? one.memberUrls : []));
  const all = [
    ...listed,
    ...(await ask(
      members.filter((url) => !known.includes(url)),
      port,
    )),
  ];
  // A machine that replaces a dead one may have its name.
  const namesake = all.find((one) => one.kind === 'answered' && one.name === encodeURIComponent(name));
  if (namesake !== undefined) {
    throw ConfigError.forFlag(
      'name',
      `the machine at ${hostOf(namesake.url)} is called ${JSON.stringify(name)} too; give this one another host name, or --name`,
    );
  }
  await makeDirectory(dataDir, dataDir, disk);
  await writeDurably(dataDir, TOKEN_FILE, config.clusterToken, disk);
}

/**
 * The default data directory contains the machine's name, so a new name hides the data. Several servers may share a working
 * directory, though: the directory of one that answers at its own address is not this machine's. Throws ConfigError.
 */
async function refuseFormerDirectory(config: Config, port: PeerPort, disk: Disk): Promise<void> {
  const { dataDir, clusterToken, advertisePeerUrls } = config;
  if (!(await isUnused(dataDir, disk))) return;
  for (const name of await namesIn(dirname(dataDir), disk)) {
    const other = join(dirname(dataDir), name);
    if (!name.endsWith(DEFAULT_SUFFIX)) continue;
    // An entry may be a file, or belong to another user.
    const token = await readText(join(other, TOKEN_FILE), disk).catch(() => undefined);
    if (token !== clusterToken || (await isUnused(other, disk))) continue;
    const { present } = await readAddresses(other, disk);
    const answers = await ask(
      present.filter((url) => !advertisePeerUrls.includes(url)),
      port,
    );
    const owner = encodeURIComponent(name.slice(0, -DEFAULT_SUFFIX.length));
    if (answers.some((one) => one.kind === 'answered' && one.name === owner)) continue;
    throw ConfigError.forFlag(
      'data-dir',
      `this machine would start empty in ${dataDir}, but ${other} has run from the same folder under another name. To keep that data, give --data-dir ${other}. If it belongs to another machine, give --data-dir ${dataDir}`,
    );
  }
}

/** Until `done` resolves, logs each reason in the folder for which the machine finds no cluster. */
export function explainWaiting(config: Config, port: PeerPort, logger: Logger, done: Promise<unknown>): void {
  let last = '';
  let rounds = 0;
  const timer = setInterval(async () => {
    const answers = await ask(otherUrls(config), port);
    rounds += 1;
    // Machines that all answer need some seconds to bootstrap. If that takes longer, the listed ones say why.
    const isBootstrapping = answers.every(({ kind }) => kind === 'answered');
    if (isBootstrapping && (rounds === 1 || config.initialCluster.length > 0)) return;
    const text = whyWaiting(config, answers);
    if (text !== '' && text !== last) logger.warn({ code: 'cluster-dir' }, text);
    last = text;
  }, EXPLAIN_EVERY_MS);
  void done.then(() => clearInterval(timer));
}

function whyWaiting({ clusterDir, initialCluster, advertisePeerUrls }: Config, answers: readonly Answer[]): string {
  const foreign = answers.filter(({ kind }) => kind === 'other-ca');
  if (foreign.length > 0) return describeOtherCa(foreign);
  if (answers.length === 0 || answers.some((one) => one.kind === 'answered' && one.memberUrls.length > 0)) return '';
  const outOfDate = answers.filter(({ kind }) => kind === 'out-of-date');
  if (outOfDate.length > 0) {
    return `by this machine's clock, the certificate of ${hostsOf(outOfDate)} has expired or is not valid yet; correct the clock here or there`;
  }
  const closed = answers.filter(({ kind }) => kind === 'closed');
  if (closed.length > 0) {
    return `the connections to ${hostsOf(closed)} are closed without an answer. Check that the machines' clocks agree. If the CA has been replaced, copy the current folder to this machine`;
  }
  const place = initialCluster.length > 0 ? '' : `, and this machine (${advertisePeerUrls.map(hostOf)}) is not listed`;
  return `no member of a cluster answers at ${hostsOf(answers)}${place}. Start all listed machines; a new cluster then needs "ctl bootstrap". If they have been replaced or have other addresses, correct "machines" in ${clusterDir?.file}, and restart this one`;
}

function describeOtherCa(answers: readonly Answer[]): string {
  return `this folder's CA has not signed the certificate of ${hostsOf(answers)}, so the folders are of different clusters, or the CA has been replaced; run "ctl init" only once, and restart the machines with a copy of the current folder`;
}

function hostsOf(answers: readonly Answer[]): string {
  return answers.map(({ url }) => hostOf(url)).join(', ');
}

/** False for a directory that is new, was just restored, or has only waited for a cluster. */
async function hasJoined(dataDir: string, disk: Disk): Promise<boolean> {
  const known = await readKnownMembers(dataDirectoryOf(dataDir).member, disk);
  return known !== null || Boolean((await readStandbyInfo(dataDir, disk))?.cluster);
}

/** Never rejects. */
function ask(urls: readonly string[], { dial }: PeerPort): Promise<Answer[]> {
  const askOne = async (url: string): Promise<Answer> => {
    try {
      const { headers, json } = await fetchAnswer(`${url}${MEMBERS_PATH}`, { dial, timeoutMs: ASK_TIMEOUT_MS });
      const memberUrls = (json as ClusterReport | null)?.members.flatMap(({ peerUrls }) => peerUrls) ?? [];
      return { url, kind: 'answered', name: headers[NAME_HEADER], memberUrls };
    } catch (error) {
      const { code = '' } = ((error as Error).cause ?? {}) as NodeJS.ErrnoException;
      if (OTHER_CA.test(code)) return { url, kind: 'other-ca' };
      if (OUT_OF_DATE.test(code)) return { url, kind: 'out-of-date' };
      return { url, kind: CLOSED.test(code) ? 'closed' : 'unreachable' };
    }
  };
  return Promise.all([...new Set(urls)].map(askOne));
}

/**
 * The generated part of docs/reference/metrics.md. Each feature registers its own metrics, so the only complete table
 * is what a running server answers.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Registry } from 'prom-client';
import { standbyMetrics } from '../../src/standby/standby-metrics.js';
import { startLoneServer } from '../../test/lone-server.js';
import { blocks, bullets, code, sentence } from './markdown.js';

/** These depend on the platform and on the version of Node. */
const OF_NODE = /^(process|nodejs)_/;

/** A metric stands under the first heading whose pattern it matches. */
const GROUPS: readonly (readonly [heading: string, names: RegExp])[] = [
  ['Failover', /^understudy_(ladder|problems)/],
  ['Standbys', /^understudy_standby/],
  ['Backups', /^understudy_backup/],
  ['Clients', /grpc|client|slow_calls/],
  ['Keys, watches and leases', /mvcc|lease/],
  ['Disks, memory and corruption', /_(disk|state|quota)_/],
  ['Peers', /_(network|peer)_/],
  ['The member and its process', /./],
];

export async function metrics(): Promise<string> {
  const standby = await standbyMetrics({ registered: false, sinceSyncMs: null }, new Registry())();
  const declarations = `${await scrapeMember()}\n${standby.text}`.matchAll(/^# HELP (\S+) (.*)\n# TYPE \S+ (\w+)/gm);
  const items = new Map<string, string>();
  for (const [, name = '', help = '', type] of declarations) {
    if (!OF_NODE.test(name)) items.set(name, `${code(name)} (${type}): ${sentence(help)}`);
  }
  const sorted = [...items].sort(([a], [b]) => (a < b ? -1 : 1));
  const headingOf = (name: string) => GROUPS.find(([, names]) => names.test(name))?.[0];
  return blocks(
    ...GROUPS.flatMap(([heading]) => [
      `## ${heading}`,
      bullets(sorted.filter(([name]) => headingOf(name) === heading).map(([, item]) => item)),
    ]),
  );
}

/** With every flag that adds metrics. */
async function scrapeMember(): Promise<string> {
  const backups = await mkdtemp(join(tmpdir(), 'backups-'));
  const lone = await startLoneServer(['--metrics=extensive', `--backup-url=${pathToFileURL(backups)}`]);
  try {
    return await (await fetch(`${lone.clientUrl}/metrics`)).text();
  } finally {
    await lone.end();
    await rm(backups, { recursive: true });
  }
}

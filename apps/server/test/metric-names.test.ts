/**
 * The names of /metrics, on which dashboards and alerts depend. METRICS.md lists them, and gives a reason for each
 * metric of etcd 3.4 and 3.7 that is missing here.
 */
import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { startLoneServer } from './lone-server.js';

const METRICS = new URL('../METRICS.md', import.meta.url);

async function sectionOf(heading: string): Promise<string> {
  const text = await readFile(METRICS, 'utf8');
  const section = text.split(/^## /m).find((part) => part.startsWith(heading));
  if (section === undefined) throw new Error(`METRICS.md has no section "${heading}"`);
  return section;
}

/** The names in the first column of the table below a heading. */
async function namesBelow(heading: string): Promise<string[]> {
  return [...(await sectionOf(heading)).matchAll(/^\| `([a-z_]+)`/gm)].map(([, name]) => name as string);
}

it('a server has exactly the metrics that METRICS.md lists, and those of its process', async () => {
  const lone = await startLoneServer(['--metrics=extensive']);
  try {
    const text = await (await fetch(`${lone.clientUrl}/metrics`)).text();
    const names = [...text.matchAll(/^# TYPE (\S+)/gm)].map(([, name]) => name as string);
    const ours = names.filter((name) => !/^(process|nodejs)_/.test(name));
    const listed = [...(await namesBelow("With etcd's names")), ...(await namesBelow('With names of our own'))];
    // The gauges of backups are declared, and have no value until the cluster has backups.
    const declared = (await namesBelow('With `--backup-url`')).filter((name) => !name.endsWith('_total'));
    expect(ours.sort()).toEqual([...listed, ...declared].sort());
    expect(text).not.toMatch(/^understudy_backup_/m);
    expect(new Set(names).size).toBe(names.length);
    const read = (await sectionOf('Dashboards')).matchAll(/`((?:etcd|grpc|process)_[a-z_]+)`/g);
    expect([...read].map(([, name]) => name as string).filter((name) => !names.includes(name))).toEqual([]);
  } finally {
    await lone.end();
  }
});

it('METRICS.md has every metric of etcd 3.4 and 3.7, as present here or with the reason why not', async () => {
  const text = await readFile(new URL('./etcd-metric-names.txt', import.meta.url), 'utf8');
  const etcd = text.split('\n').filter((name) => name !== '');
  const known = [...(await namesBelow("With etcd's names")), ...(await namesBelow('Names of etcd that are not here'))];
  expect(etcd.filter((name) => !known.includes(name))).toEqual([]);
  const here = new Set(await namesBelow("With etcd's names"));
  expect((await namesBelow('Names of etcd that are not here')).filter((name) => here.has(name))).toEqual([]);
});

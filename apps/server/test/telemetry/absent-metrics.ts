import { readFile } from 'node:fs/promises';

/** The metrics of etcd for which the reference says why this server does not have them. */
export async function absentMetrics(): Promise<string[]> {
  const page = await readFile(new URL('../../../../docs/reference/metrics.md', import.meta.url), 'utf8');
  return page.split('## Metrics of etcd that are absent')[1]?.match(/(?<=^ {2}- `)\w+/gm) ?? [];
}

/** The commands that an operator runs beside the page. */
import { fileURLToPath } from 'node:url';
import { SERVER_BIN, ServerProcess } from '@understudy/testbed';
import type { Page } from 'playwright-core';

export const CTL_BIN = fileURLToPath(new URL('../../../ctl/bin/understudyctl.js', import.meta.url));

/** Has a shell in `directory` run the first command that the page shows for starting a member, with further flags. */
export async function runCommandOf(
  page: Page,
  name: string,
  directory: string,
  flags: readonly string[],
): Promise<ServerProcess> {
  const line = await page
    .getByRole('region', { name: `Start ${name}` })
    .locator('pre')
    .first()
    .textContent();
  const script = `cd "$0"; node=$1 server=$2; shift 2; understudy() { exec "$node" "$server" "$@"; }; ${line} "$@"`;
  const server = new ServerProcess('sh', ['-c', script, directory, process.execPath, SERVER_BIN, ...flags]);
  server.start();
  return server;
}

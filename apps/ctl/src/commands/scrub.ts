// scrub: verifies one member after the other, since each is slower meanwhile.
import type { Client } from '@understudy/client';
import { IntegrityService, ObserverService, type ScrubResponse } from '@understudy/protocol';
import type { Command } from 'commander';
import { describeError, ExitCode } from '../exit-code.js';
import { lineWriter } from '../io.js';
import { humanBytes } from '../output/human-bytes.js';
import { type RunContext, withClient } from '../run-context.js';
import { clusterEndpoints } from './endpoint.js';

const PROGRESS_INTERVAL_MS = 2000;
/** The longest timeout that the client allows. */
const PASS_TIMEOUT_MS = 3_600_000;

export function addScrubCommand(program: Command, context: RunContext): void {
  const command = program
    .command('scrub')
    .description('verify all records on the disks of members, and repair corrupt ones');
  command.option('--cluster', 'the client urls of every member instead of --endpoints');
  command.action(async (flags: { cluster?: boolean }) => {
    const [print, warn] = [lineWriter(context.io.stdout), lineWriter(context.io.stderr)];
    await withClient(context, command, async (scope) => {
      const endpoints = flags.cluster === true ? await clusterEndpoints(context, scope) : scope.flags.endpoints;
      for (const endpoint of endpoints) {
        try {
          const result = await scrub(scope.client, endpoint, (percent) => warn(`${endpoint}: ${percent}% verified`));
          print(`${endpoint}: ${describeResult(result)}`);
          if (result.corruption !== '') context.exitCode = ExitCode.error;
        } catch (error) {
          warn(`${endpoint}: not verified: ${describeError(error)}`);
          context.exitCode = ExitCode.error;
        }
      }
    });
  });
}

async function scrub(client: Client, endpoint: string, onProgress: (percent: number) => void): Promise<ScrubResponse> {
  const ended = new AbortController();
  const timer = setInterval(async () => {
    const options = { endpoint, signal: ended.signal };
    const answer = await client
      .call(ObserverService.methods.report, { withState: false }, options)
      .catch(() => undefined);
    const percent = answer?.report?.integrity?.passPercent;
    if (percent !== undefined) onProgress(percent);
  }, PROGRESS_INTERVAL_MS);
  try {
    // With retries, a member that is down would hold up the command for the whole timeout.
    return await client.call(
      IntegrityService.methods.scrub,
      {},
      { endpoint, timeoutMs: PASS_TIMEOUT_MS, retry: 'never' },
    );
  } finally {
    clearInterval(timer);
    ended.abort();
  }
}

function describeResult({ verifiedBytes, failedChecks, repairedRecords, corruption }: ScrubResponse): string {
  const counts = `verified ${humanBytes(verifiedBytes)}; failed checks: ${failedChecks}; repaired records: ${repairedRecords}`;
  return corruption === ''
    ? `healthy; ${counts}`
    : `CORRUPT; ${counts}; not repaired yet: ${corruption}; see "ctl status"`;
}

// plan: what the leader would do now; or, played forward, what would happen if machines failed or the policy changed.
import { LadderService } from '@understudy/protocol';
import type { Command } from 'commander';
import { completeWith } from '../completed-arguments.js';
import { badArgs } from '../exit-code.js';
import { planReport } from '../output/ladder-reports.js';
import { type RunContext, withClient } from '../run-context.js';
import { policyWords, settingArgument } from '../setting-argument.js';
import { printWhatIf } from './previews.js';

interface PlanFlags {
  explain?: boolean;
  ignorePaused?: boolean;
  timeline?: boolean;
  fail?: string[];
  failZone?: string[];
}

const HELP = `
With settings (failoverAfter=2s), as if the policy said so; see policy get for their names.

Examples:
  ctl plan --fail n2        # what would happen, when, and the failure tolerance
  ctl plan --fail-zone west activeSize=5
  ctl drain n2 --dry-run    # the same for each command that changes members
`;

export function addPlanCommand(program: Command, context: RunContext): void {
  const command = program
    .command('plan')
    .description('what the leader would do now, or if machines failed; changes nothing')
    .argument('[words...]')
    .usage('[options] [name=value...]')
    .option('--explain', 'also say what it would not do, and why')
    .option('--ignore-paused', 'as if the automation were not paused')
    .option('--timeline', 'all steps to come, not only the next')
    .option('--fail <machines>', 'the forecast if these fail now: names or ids, comma separated', listFlag('fail'))
    .option('--fail-zone <zones>', 'the same for all machines of these zones', listFlag('fail-zone'))
    .addHelpText('after', HELP);
  completeWith(command, 'assignment');
  command.action(async (words: string[], flags: PlanFlags) => {
    const { explain = false, ignorePaused = false, timeline = false, fail, failZone: failZones } = flags;
    if (timeline || fail !== undefined || failZones !== undefined) {
      await printWhatIf(context, command, { fail, failZones, policy: policyWords(words), ignorePaused });
      return;
    }
    const request = { policy: words.map(settingArgument), ignorePaused };
    await withClient(context, command, async ({ client, printer }) => {
      printer.report(planReport(await client.call(LadderService.methods.plan, request), explain));
    });
  });
}

/** The flag may be repeated. */
function listFlag(flag: string): (text: string, before?: string[]) => string[] {
  return (text, before = []) => {
    const words = text.split(',').map((word) => word.trim());
    if (words.includes('')) throw badArgs(`--${flag}: ${JSON.stringify(text)} has an empty name`);
    return [...before, ...words];
  };
}

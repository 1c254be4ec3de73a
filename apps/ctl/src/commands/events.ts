// events: the last decisions, elections, alarms, commands and deletions of the cluster, and with --follow each new one.
import type { ClusterPicture } from '@understudy/client';
import { parseLongDuration } from '@understudy/membership';
import type { ClusterEvent } from '@understudy/protocol';
import type { Command } from 'commander';
import { badArgs } from '../exit-code.js';
import { lineWriter } from '../io.js';
import { integerFlag } from '../number-argument.js';
import { eventReports } from '../output/event-reports.js';
import { visible } from '../output/visible-text.js';
import { type RunContext, withClient } from '../run-context.js';

const KINDS = ['decision', 'election', 'health', 'alarm', 'command', 'deletion'];
/** The version of the cluster from which it keeps events. */
const EVENTS_SINCE = 4;
const DELETIONS_SINCE = 6;

interface EventFlags {
  follow?: boolean;
  kind?: string;
  since?: string;
  limit?: number;
}

export function addEventsCommand(program: Command, context: RunContext): void {
  const command = program
    .command('events')
    .description('recent decisions, elections, alarms, commands and deletions; works without a quorum')
    .argument('[words...]')
    .usage('[options]')
    .option('-f, --follow', 'keep printing new events, reconnecting if needed')
    .option('--kind <list>', `only these, comma separated: ${KINDS.join(', ')}`)
    .option('--since <duration>', 'only those of the last 90s, 15m or 2h')
    .option('--limit <number>', 'maximum number of past events', integerFlag('limit'))
    .addHelpText('after', '\nWith -w json, each event is one object on a line.');
  command.action(async (words: string[], flags: EventFlags) => {
    if (words.length > 0) throw badArgs('events command accepts no arguments');
    const { follow = false, limit = Number.POSITIVE_INFINITY } = flags;
    if (limit < 0) throw badArgs(`--limit: ${limit} is negative`);
    const isWanted = filterOf(flags);
    await withClient(context, command, async ({ client, printer, flags: { writeOut } }) => {
      const warn = warner(context, flags.kind?.includes('deletion') ? DELETIONS_SINCE : EVENTS_SINCE);
      let printed: number | undefined;
      for await (const picture of client.ladder.observe()) {
        warn(picture);
        const events = picture.events.filter((event) => event.sequence > (printed ?? 0) && isWanted(event, picture));
        const shown = printed === undefined ? events.slice(Math.max(0, events.length - limit)) : events;
        for (const report of eventReports(shown, writeOut === 'table')) printer.report(report);
        // Another member may be behind the last one.
        printed = Math.max(printed ?? 0, picture.events.at(-1)?.sequence ?? 0);
        if (!follow) return;
        await context.io.drained?.();
      }
    });
  });
}

function filterOf({ kind, since }: EventFlags): (event: ClusterEvent, picture: ClusterPicture) => boolean {
  const kinds = kind?.split(',').map((word) => word.trim());
  const unknown = kinds?.find((word) => !KINDS.includes(word));
  if (unknown !== undefined) throw badArgs(`--kind: ${JSON.stringify(unknown)} is none of ${KINDS.join(', ')}`);
  const sinceMs = since === undefined ? Number.POSITIVE_INFINITY : parseLongDuration(since);
  if (sinceMs === undefined) throw badArgs(`--since: ${JSON.stringify(since)} is not a duration; write 90s or 15m`);
  let fromMs: number | undefined;
  return (event, { state }) => {
    // By the cluster's clock, as the events are.
    fromMs ??= state.timeMs - sinceMs;
    return event.timeMs >= fromMs && (kinds?.includes(event.kind) ?? true);
  };
}

/** Says why events may be missing, whenever that changes. */
function warner({ io }: RunContext, sinceVersion: number): (picture: ClusterPicture) => void {
  let last = '';
  return (picture) => {
    const warning = warningOf(picture, sinceVersion);
    if (warning !== last && warning !== '') lineWriter(io.stderr)(`Warning: ${visible(warning)}`);
    last = warning;
  };
}

function warningOf({ state, endpoint, lost }: ClusterPicture, sinceVersion: number): string {
  if (lost !== undefined) return `lost ${endpoint}; looking for another member`;
  if (!state.confirmed) return `no leader answers; these are the events that ${endpoint} knows (see "ctl status")`;
  if (state.clusterVersion >= sinceVersion) return '';
  return `events need cluster version ${sinceVersion}, and the cluster has ${state.clusterVersion}; "ctl status" says when it is raised`;
}

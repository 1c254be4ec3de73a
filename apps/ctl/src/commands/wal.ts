// wal verify, dump and convert: check, print and convert the log of a stopped member. They refuse a running member.
import type { CheckedLog } from '@understudy/data-dir/internal';
import type { InspectLogOptions, LoggedEntry, LogReport, WalEngine } from '@understudy/wal-level';
import { type Command, Option } from 'commander';
import { CtlError, ExitCode } from '../exit-code.js';
import { resolveGlobalFlags } from '../global-flags.js';
import { lineWriter } from '../io.js';
import { integerFlag } from '../number-argument.js';
import { hexEscaped, quoted } from '../output/byte-text.js';
import type { RunContext } from '../run-context.js';
import { commandGroup } from './command-group.js';
import { reportJson, reportLines } from './wal-report.js';

export function addWalCommands(program: Command, context: RunContext): void {
  const group = commandGroup(program, 'wal', 'check, print or convert the log of a member that does not run');
  addVerify(group, context);
  addDump(group, context);
  addConvert(group, context);
}

function addVerify(group: Command, context: RunContext): void {
  const command = group
    .command('verify')
    .description('check every record of the log; exit code 1 if it is damaged')
    .argument('<data-dir>', 'the --data-dir of the member');
  command.action(async (dataDir: string) => {
    const format = formatOf(command, context);
    const { wal, report } = await inspect(dataDir);
    const line = lineWriter(context.io.stdout);
    if (format === 'json') line(JSON.stringify(reportJson(report)));
    else for (const text of reportLines(wal, report)) line(text);
    if (!healthy(report)) context.exitCode = ExitCode.error;
  });
}

interface DumpFlags {
  readonly from: number;
  readonly to: number;
  readonly data?: boolean;
}

function addDump(group: Command, context: RunContext): void {
  const command = group
    .command('dump')
    .description('print the entries of the log that pass their checks; exit code 1 if it is damaged')
    .argument('<data-dir>', 'the --data-dir of the member')
    .option('--from <index>', 'the first index to print', integerFlag('from'), 0)
    .option('--to <index>', 'the last index to print', integerFlag('to'), Number.MAX_SAFE_INTEGER)
    .option('--data', 'the data of entries too');
  command.action(async (dataDir: string, flags: DumpFlags) => {
    const json = formatOf(command, context) === 'json';
    const line = lineWriter(context.io.stdout);
    const { hex } = resolveGlobalFlags(command, context.io.env);
    const onEntry = (entry: LoggedEntry): void => {
      if (entry.index < flags.from || entry.index > flags.to) return;
      if (json) line(JSON.stringify(entryJson(entry, flags.data === true)));
      else line(entryLine(entry, flags.data === true, hex));
    };
    const { wal, report } = await inspect(dataDir, { onEntry, ready: context.io.drained });
    if (healthy(report)) return;
    const [, verdict = ''] = reportLines(wal, report);
    throw new CtlError(ExitCode.error, `${verdict}; "wal verify" prints the details`);
  });
}

const ENGINE_NAMES: Readonly<Record<WalEngine, string>> = { segments: 'segments', level: 'LevelDB' };

function addConvert(group: Command, context: RunContext): void {
  const command = group
    .command('convert')
    .description('move the log to another engine; the release of cluster version 1 cannot open segments')
    .argument('<data-dir>', 'the --data-dir of the member')
    .addOption(new Option('--to <engine>', 'the engine').choices(Object.keys(ENGINE_NAMES)).default('segments'));
  command.action(async (dataDir: string, { to }: { readonly to: WalEngine }) => {
    const { wal, report, applied } = await inspect(dataDir);
    if (!healthy(report)) {
      const [, verdict = ''] = reportLines(wal, report);
      throw new CtlError(ExitCode.error, `${verdict}; nothing was converted`);
    }
    const { WalLevel } = await import('@understudy/wal-level');
    const log = await WalLevel.open({ directory: wal }, { engine: to, convert: true, applied });
    await log[Symbol.asyncDispose]();
    if (log.engine !== to) {
      throw new CtlError(
        ExitCode.io,
        `the disk has too little free space for a copy of ${wal}; the log stays in ${ENGINE_NAMES[log.engine]}`,
      );
    }
    lineWriter(context.io.stdout)(`${wal}: the log is in ${ENGINE_NAMES[to]}, up to entry ${report.lastIndex}`);
  });
}

function entryJson({ data, ...entry }: LoggedEntry, withData: boolean): object {
  const whole = { ...entry, bytes: data.length };
  return withData ? { ...whole, data: Buffer.from(data).toString('base64') } : whole;
}

function entryLine({ index, term, type, data }: LoggedEntry, withData: boolean, hex: boolean): string {
  const text = `index ${index}, term ${term}, ${type}, ${data.length} bytes`;
  return withData && data.length > 0 ? `${text}: ${hex ? hexEscaped(data) : quoted(data)}` : text;
}

function healthy(report: LogReport): boolean {
  return report.damage === null && report.identityFault === null && report.verdict !== 'new';
}

interface Inspected extends CheckedLog {
  /** The directory of the log. */
  readonly wal: string;
}

async function inspect(dataDir: string, reader?: InspectLogOptions): Promise<Inspected> {
  // Imported only here: a server and a database, which few commands need.
  const { checkLog, findStoppedMember } = await import('../server-parts.js');
  const { inspectLog } = await import('@understudy/wal-level');
  try {
    const { member, wal } = await findStoppedMember(dataDir);
    const checked = await checkLog(member);
    if (reader !== undefined) await inspectLog(wal, { ...reader, applied: checked.applied });
    return { wal, ...checked };
  } catch (cause) {
    const { code, message } = cause as { code?: string; message: string };
    throw new CtlError(code === 'io' ? ExitCode.io : ExitCode.error, message, { cause });
  }
}

function formatOf(command: Command, context: RunContext): 'simple' | 'json' {
  const { writeOut } = resolveGlobalFlags(command, context.io.env);
  if (writeOut === 'simple' || writeOut === 'json') return writeOut;
  throw new CtlError(ExitCode.badFeature, 'unsupported output format');
}

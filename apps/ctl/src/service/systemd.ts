// The state of the service, and its start.
import { existsSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { CtlError, ExitCode } from '../exit-code.js';
import type { Installer } from './installer.js';
import { isPeerPortOpen, NAME, tryRun, type Variables } from './system.js';

/** A server that refuses its settings or its data exits before it opens its port, or soon after. */
const WATCH_MS = { withPort: 3000, withoutPort: 10_000 };
const POLL_MS = 100;
const READ_LOG = `sudo journalctl --unit ${NAME} --follow`;

export type Service = ReturnType<typeof readService>;

export function readService() {
  const unit = readUnit();
  const isLoaded = unit['LoadState'] === 'loaded';
  const assignments = (unit['Environment']?.match(/"(\\.|[^"])*"|\S+/g) ?? []).map((one) =>
    one.replace(/^"(.*)"$/, '$1').replace(/\\(["\\`$])/g, '$1'),
  );
  const environmentFiles = tryRun(['systemctl', 'show', '--property=EnvironmentFiles', NAME]).output;
  return {
    /** Undefined unless systemd runs this machine. */
    version: existsSync('/run/systemd/system')
      ? Number(/\d+/.exec(tryRun(['systemctl', '--version']).output))
      : undefined,
    userName: isLoaded ? unit['User'] || 'root' : NAME,
    isLoaded,
    /** A drop-in runs another program, or lets the service see home directories. */
    isStartCustomized: isLoaded && !(unit['ExecStart']?.includes(`env ${NAME}`) && unit['ProtectHome'] === 'yes'),
    /** A drop-in runs another program, or gives it flags. */
    hasOwnCommand: isLoaded && !unit['ExecStart']?.includes(`env ${NAME} ;`),
    isMasked: unit['LoadState'] === 'masked',
    isEnabled: unit['UnitFileState'] === 'enabled',
    isRunning: Number(unit['MainPID']) > 0,
    needsReload: unit['NeedDaemonReload'] === 'yes',
    /** Those of the unit and its drop-ins. */
    variables: variablesIn(assignments.join('\n')),
    /** In the order in which systemd reads them. */
    environmentFiles: [...(environmentFiles.match(/(?<==)\/.*(?= \(ignore_errors=)/g) ?? [])],
  };
}

/** Starts the service, unless it runs. @throws CtlError if the server exits at once */
export async function startService(installer: Installer, { isEnabled, isRunning }: Service): Promise<void> {
  const { say } = installer.output;
  if (!isEnabled) installer.run(['systemctl', 'enable', NAME]);
  if (isRunning) {
    return say(
      `The server keeps running. To apply a new release or changed settings, run on one machine at a time: sudo systemctl restart ${NAME}`,
    );
  }
  const { InvocationID: former } = readUnit();
  // The start ends only when enough other machines run.
  installer.run(['systemctl', 'start', '--no-block', NAME]);
  if (installer.isDryRun) return;
  await watchStart(former);
  if (Number(readUnit()['MainPID']) > 0)
    return say(
      `The server has started. If the cluster is new, "ctl bootstrap" creates it. To read the log, run: ${READ_LOG}`,
    );
  say('The start is queued, and the server does not run yet. To see what it waits for, run: systemctl list-jobs');
}

/** `former` is the id of the previous start. */
async function watchStart(former: string | undefined): Promise<void> {
  const start = performance.now();
  while (performance.now() - start < (isPeerPortOpen() ? WATCH_MS.withPort : WATCH_MS.withoutPort)) {
    await setTimeout(POLL_MS);
    const { InvocationID, ActiveState, Type, Result } = readUnit();
    if (InvocationID === former) continue;
    if (ActiveState === 'active' && Type === 'notify') return;
    if (Result === 'success' && ActiveState !== 'inactive') continue;
    tryRun(['journalctl', '--sync']);
    const { output } = tryRun(['journalctl', `_SYSTEMD_INVOCATION_ID=${InvocationID}`, '--lines=1', '--output=cat']);
    throw new CtlError(ExitCode.error, `the server has exited; see "${READ_LOG}". ${output}`);
  }
}

function readUnit(): Variables {
  return variablesIn(tryRun(['systemctl', 'show', NAME]).output);
}

function variablesIn(lines: string): Variables {
  return Object.fromEntries([...lines.matchAll(/^(\w+)=(.*)$/gm)].map(([, name, value]) => [name, value]));
}

// The state of the service, and its start.
import { existsSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { CtlError, ExitCode } from '../exit-code.js';
import type { Installer } from './installer.js';
import { assignmentsIn, isPeerPortOpen, NAME, tryRun, UID, type Variables } from './system.js';

export const USER_COMMAND =
  `useradd --system --uid ${UID} --home-dir /var/lib/${NAME} --shell /usr/sbin/nologin ${NAME}`.split(' ');
/** A server that refuses its settings or its data exits before it opens its port, or soon after. */
const WATCH_MS = { withPort: 3000, withoutPort: 10_000 };
const POLL_MS = 100;
const READ_LOG = `sudo journalctl --unit ${NAME} --follow`;

export type Service = ReturnType<typeof readService>;

export function readService() {
  const unit = readUnit();
  const isLoaded = unit['LoadState'] === 'loaded';
  const assignments = unit['Environment']?.match(/"(\\.|[^"])*"|\S+/g) ?? [];
  return {
    /** Undefined unless systemd runs this machine. */
    version: existsSync('/run/systemd/system')
      ? Number(/\d+/.exec(tryRun(['systemctl', '--version']).output))
      : undefined,
    userName: isLoaded ? unit['User'] || 'root' : NAME,
    isLoaded,
    /** A drop-in runs another program, or lets the service see home directories. */
    isStartCustomized: isLoaded && !(unit['ExecStart']?.includes(`env ${NAME}`) && unit['ProtectHome'] === 'yes'),
    isMasked: unit['LoadState'] === 'masked',
    isEnabled: unit['UnitFileState'] === 'enabled',
    isRunning: Number(unit['MainPID']) > 0,
    needsReload: unit['NeedDaemonReload'] === 'yes',
    /** Those of the unit and its drop-ins. */
    variables: assignmentsIn(assignments.map((one) => one.replace(/^"(.*)"$/, '$1')).join('\n')),
  };
}

/** Starts the service, unless it runs. @throws CtlError if the server exits at once */
export async function startService(installer: Installer, { isEnabled, isRunning }: Service): Promise<void> {
  const { say } = installer.output;
  if (!isEnabled) installer.run(['systemctl', 'enable', NAME]);
  if (isRunning) {
    if (!installer.needsRestart)
      return say('The server keeps running. This run has changed nothing that needs a restart.');
    return say(
      `The server keeps its former settings until you run, on one machine at a time: sudo systemctl restart ${NAME}`,
    );
  }
  const { InvocationID: former } = readUnit();
  // The start ends only when enough other machines run.
  installer.run(['systemctl', 'start', '--no-block', NAME]);
  if (installer.isDryRun) return;
  await watchStart(former);
  say(`The server has started. To read its log, run: ${READ_LOG}`);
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
  const lines = tryRun(['systemctl', 'show', NAME]).output.matchAll(/^(\w+)=(.*)$/gm);
  return Object.fromEntries([...lines].map(([, name, value]) => [name, value]));
}

// The state of the service, and its start.
import { existsSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { parseEnv } from 'node:util';
import { CtlError, ExitCode } from '../exit-code.js';
import type { Installer } from './installer.js';
import { NAME, serviceUser, tryRun, UID } from './system.js';

export const USER_COMMAND =
  `useradd --system --uid ${UID} --home-dir /var/lib/${NAME} --shell /usr/sbin/nologin ${NAME}`.split(' ');
/** A server that refuses its settings or its data has exited by then. */
const WATCH_START_MS = 3000;
const POLL_MS = 100;
const READ_LOG = `sudo journalctl --unit ${NAME} --follow`;

export type Service = ReturnType<typeof readService>;

export function readService() {
  const unit = readUnit();
  const assignments = unit['Environment']?.match(/"(\\.|[^"])*"|\S+/g) ?? [];
  return {
    /** Undefined unless systemd runs this machine. */
    version: existsSync('/run/systemd/system')
      ? Number(/\d+/.exec(tryRun(['systemctl', '--version']).output))
      : undefined,
    user: serviceUser(),
    isLoaded: unit['LoadState'] === 'loaded',
    isMasked: unit['LoadState'] === 'masked',
    isEnabled: unit['UnitFileState'] === 'enabled',
    isRunning: Number(unit['MainPID']) > 0,
    needsReload: unit['NeedDaemonReload'] === 'yes',
    /** Those of the unit and its drop-ins. */
    variables: parseEnv(assignments.map((one) => one.replace(/^"(.*?=)/, '$1"')).join('\n')) as NodeJS.Dict<string>,
  };
}

/** Starts the service, unless it runs. @throws CtlError if the server exits at once */
export async function startService(installer: Installer, { isEnabled, isRunning }: Service): Promise<void> {
  const { say } = installer.output;
  if (!isEnabled) installer.run(['systemctl', 'enable', NAME]);
  if (isRunning) {
    if (!installer.needsRestart) return say('The server is running, and needs no restart.');
    return say(
      `The server keeps its former settings until you run, on one machine at a time: sudo systemctl restart ${NAME}`,
    );
  }
  const { InvocationID: former } = readUnit();
  // The start ends only when enough other machines run.
  installer.run(['systemctl', 'start', '--no-block', NAME]);
  if (installer.isDryRun) return;
  for (const end = performance.now() + WATCH_START_MS; performance.now() < end; await setTimeout(POLL_MS)) {
    const { InvocationID, ActiveState, Type, Result } = readUnit();
    if (InvocationID === former) continue;
    if (ActiveState === 'active' && Type === 'notify') break;
    if (Result === 'success') continue;
    const { output } = tryRun(['journalctl', `_SYSTEMD_INVOCATION_ID=${InvocationID}`, '--lines=1', '--output=cat']);
    throw new CtlError(ExitCode.error, `the server has exited, and systemd retries; see "${READ_LOG}". ${output}`);
  }
  say(`The server has started. To read its log, run: ${READ_LOG}`);
}

function readUnit(): NodeJS.Dict<string> {
  const lines = tryRun(['systemctl', 'show', NAME]).output.matchAll(/^(\w+)=(.*)$/gm);
  return Object.fromEntries([...lines].map(([, name, value]) => [name, value]));
}

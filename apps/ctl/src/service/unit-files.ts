// The unit and its environment file from deploy/systemd, and a drop-in for what differs on this machine.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readSecretFile } from '@understudy/text-files';
import type { Installer } from './installer.js';
import { assignmentsIn, attempt, type Variables } from './system.js';
import type { Service } from './systemd.js';

export const ENVIRONMENT_FILE = '/etc/understudy/understudy.env';
const UNIT_FILE = '/etc/systemd/system/understudy.service';
/** It is read before the operator's `override.conf`, which therefore takes precedence. */
const DROP_IN = `${UNIT_FILE}.d/10-ctl.conf`;
const WRITABLE_BACKUPS = '/var/backups/understudy/';
/** Before this version, systemd drops many of the messages that `systemd-notify` sends for a user other than root. */
const RELIABLE_NOTIFY = 246;
const MAX_BYTES = 1024 * 1024;

/** The text for the environment file, which keeps the operator's lines, and the variables that the server then has. */
export function environmentOf(service: Service, zone: string | undefined) {
  let text = textOf(ENVIRONMENT_FILE) ?? shipped('understudy.env');
  const { UNDERSTUDY_CLUSTER_DIR: folder, UNDERSTUDY_ZONE: installedZone = '' } = assignmentsIn(text);
  // The operator has prepared the file, as for S3. The last assignment of a variable counts.
  if (!service.isLoaded && folder === undefined) text = `${shipped('understudy.env')}\n${text}`;
  if (zone !== undefined && zone !== installedZone) {
    const line = `UNDERSTUDY_ZONE=${zone.replace(/["'\\#]/g, '\\$&')}`;
    const place = [/^[ \t]*UNDERSTUDY_ZONE[ \t]*=.*/gm, /^#UNDERSTUDY_ZONE=.*/m].find((one) => text.search(one) >= 0);
    text = place ? text.replace(place, () => line) : `${text.trimEnd()}\n${line}\n`;
  }
  const variables: Variables = { ...service.variables, ...assignmentsIn(text) };
  return { text, variables };
}

export async function installUnit(
  installer: Installer,
  service: Service,
  environment: string,
  backups?: string,
): Promise<void> {
  const { warn } = installer.output;
  await installer.write(ENVIRONMENT_FILE, Buffer.from(environment), 0o600);
  const settings: string[] = [];
  if (backups !== undefined && !`${backups}/`.startsWith(WRITABLE_BACKUPS)) {
    settings.push(`ReadWritePaths=${JSON.stringify(`-${backups.replaceAll('%', '%%')}`)}`);
  }
  if (service.version !== undefined && service.version < RELIABLE_NOTIFY) {
    warn(
      `systemd ${service.version} is too old for the watchdog and the readiness message, which need ${RELIABLE_NOTIFY}; ${DROP_IN} turns them off`,
    );
    settings.push('Type=simple', 'WatchdogSec=0');
  }
  const dropIn = ['# "ctl service install" writes this file.', '[Service]', ...settings, ''].join('\n');
  let hasChanged =
    (settings.length > 0 || existsSync(DROP_IN)) && (await installer.write(DROP_IN, Buffer.from(dropIn), 0o644));

  const unit = shipped('understudy.service');
  // Such a line may say where the data is.
  const own = settingsIn(textOf(UNIT_FILE) ?? '').filter((line) => !settingsIn(unit).includes(line));
  if (own.length === 0) hasChanged = (await installer.write(UNIT_FILE, Buffer.from(unit), 0o644)) || hasChanged;
  else
    warn(
      `${UNIT_FILE} is not updated, since it has settings of its own: ${own.join(', ')}. Move them to "systemctl edit understudy", delete that file, and run this again`,
    );
  if (hasChanged || service.needsReload || !service.isLoaded) installer.run(['systemctl', 'daemon-reload']);
}

function settingsIn(unit: string): string[] {
  return unit.match(/(?<=^\s*)\w+\s*=.*\S/gm) ?? [];
}

/** Undefined if it cannot be read. Comments may be in any code page. */
function textOf(path: string): string | undefined {
  const file = attempt(() => readSecretFile(path, MAX_BYTES));
  return file && (file.text ?? file.bytes.toString('latin1'));
}

/** A build has the files beside its code. */
function shipped(name: string): string {
  const built = join(import.meta.dirname, 'systemd', name);
  return readFileSync(
    existsSync(built) ? built : join(import.meta.dirname, '../../../../deploy/systemd', name),
    'utf8',
  );
}

// The unit and its environment file from deploy/systemd, and a drop-in for what differs on this machine.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Installer } from './installer.js';
import { attempt } from './system.js';
import type { Service } from './systemd.js';

export const ENVIRONMENT_FILE = '/etc/understudy/understudy.env';
const UNIT_FILE = '/etc/systemd/system/understudy.service';
/** It is read before the operator's `override.conf`, which therefore takes precedence. */
const DROP_IN = `${UNIT_FILE}.d/10-ctl.conf`;
const WRITABLE_BACKUPS = '/var/backups/understudy/';
/** Before this version, systemd drops many of the messages that `systemd-notify` sends for a user other than root. */
const RELIABLE_NOTIFY = 246;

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
  const own = settingsIn(attempt(() => readFileSync(UNIT_FILE, 'utf8')) ?? '').filter(
    (line) => !settingsIn(unit).includes(line),
  );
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

/** A build has the files beside its code. */
export function shipped(name: string): string {
  const built = join(import.meta.dirname, 'systemd', name);
  return readFileSync(
    existsSync(built) ? built : join(import.meta.dirname, '../../../../deploy/systemd', name),
    'utf8',
  );
}

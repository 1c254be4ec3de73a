/** The id of the operating system's present boot. Unsynced writes survive the end of a process, but not a reboot. */
import { systemDisk } from '@understudy/store';
import { UNKNOWN_BOOT_ID } from '../records/high-water.js';

/** 32 hex digits; all zero if the system has none, which never equals an earlier boot. */
export async function readSystemBootId(disk = systemDisk): Promise<string> {
  const text = await disk.read('/proc/sys/kernel/random/boot_id').catch(() => null);
  const digits = text === null ? '' : new TextDecoder().decode(text).trim().replaceAll('-', '').toLowerCase();
  return /^[0-9a-f]{32}$/.test(digits) ? digits : UNKNOWN_BOOT_ID;
}

/** The list `machines` as the cluster folder has it now. It is the only setting that a running server reads again. */
import { stat } from 'node:fs/promises';
import { hostsIn } from '../config/cluster-dir-options.js';
import { addFromFile } from '../config/config-file.js';
import type { FlagValue } from '../config/flags/flag.js';
import { PEER_PORT } from '../config/flags/member-flags.js';

export function peerUrlAt(host: string): string {
  return `https://${host}:${PEER_PORT}`;
}

export class MachineList {
  /** The peer URLs of the last list that could be read; empty if none could. */
  urls: readonly string[];
  readonly file: string;
  #version = '';
  #isChecking = false;

  constructor(file: string) {
    this.file = file;
    this.urls = urlsIn(file) ?? [];
  }

  /** Reads the file if it has changed. One check runs at a time, since the folder's volume may hang. Never rejects. */
  async refresh(): Promise<void> {
    if (this.#isChecking) return;
    this.#isChecking = true;
    const stats = await stat(this.file).catch(() => null);
    this.#isChecking = false;
    const version = stats ? `${stats.ino} ${stats.size} ${stats.ctimeMs}` : '';
    if (version !== this.#version) this.urls = urlsIn(this.file) ?? this.urls;
    this.#version = version;
  }
}

/** Null while the file is missing, half written or wrong. The next start reports that. */
function urlsIn(file: string): string[] | null {
  const values = new Map<string, FlagValue>();
  try {
    addFromFile(file, values);
    const entries = String(values.get('machines') ?? '')
      .split(',')
      .filter((entry) => entry.trim() !== '');
    const hosts = hostsIn(entries, 'machines');
    return hosts.length > 0 ? hosts.map(peerUrlAt) : null;
  } catch {
    return null;
  }
}

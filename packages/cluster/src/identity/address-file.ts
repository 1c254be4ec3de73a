/**
 * The addresses at which a data directory has been part of its cluster, as a member or as a standby. A directory that
 * starts elsewhere was moved or copied.
 */
import { join } from 'node:path';
import type { Disk } from '@understudy/store';
import { readText, writeDurably } from '@understudy/store/internal';
import { dataDirectoryOf } from '../directory/data-directory.js';

/** Two lines of URLs: the present ones, and the former ones. */
const FILE = 'peer-urls';
/** Release 5 kept the former URLs of an only voter in the member's folder. */
const EARLIER_FILE = 'former-peer-urls';
const MAX_FORMER_URLS = 8;

export interface Addresses {
  /** Empty if they are unknown. */
  readonly present: readonly string[];
  /** The latest first. */
  readonly former: readonly string[];
}

export async function readAddresses(dataDir: string, disk: Disk): Promise<Addresses> {
  const [present, former] = (await readText(join(dataDir, FILE), disk))?.split('\n') ?? [];
  return {
    present: urlsIn(present),
    former: urlsIn(former ?? (await readText(join(dataDirectoryOf(dataDir).member, EARLIER_FILE), disk))),
  };
}

/** Writes nothing if the file is up to date. */
export async function writeAddresses(dataDir: string, { present, former }: Addresses, disk: Disk): Promise<void> {
  const text = `${present.join(' ')}\n${former.slice(0, MAX_FORMER_URLS).join(' ')}\n`;
  if (text !== (await readText(join(dataDir, FILE), disk))) await writeDurably(dataDir, FILE, text, disk);
}

function urlsIn(text = ''): string[] {
  return text.split(/\s+/).filter((url) => URL.canParse(url));
}

/**
 * Which revision the store had at which time, kept across restarts. The time is how long this member has run in all.
 * That is never more than the time that has passed, whatever happens to the system's clock, so no revision seems older
 * than it is.
 */
import { join } from 'node:path';
import { crc32c, type Disk } from '@understudy/store';

const FILE = 'revision-timeline';
const FORMAT = 1;

type Sample = readonly [atMs: number, revision: number];

interface Saved {
  readonly clusterId: number;
  readonly nowMs: number;
  readonly samples: Sample[];
}

export interface TimelinePlace {
  readonly disk: Disk;
  /** The member's directory. */
  readonly folder: string;
  /** In another cluster, the same revisions may be given to newer changes. */
  readonly clusterId: number;
}

export class RevisionTimeline {
  readonly #place: TimelinePlace;
  #originMs = performance.now();
  // Ascending in time.
  #samples: Sample[] = [];

  constructor(place: TimelinePlace) {
    this.#place = place;
  }

  get nowMs(): number {
    return performance.now() - this.#originMs;
  }

  get newest(): Sample | undefined {
    return this.#samples.at(-1);
  }

  add(revision: number): void {
    this.#samples.push([Math.ceil(this.nowMs), revision]);
  }

  /** The newest revision that the store had at least `ageMs` ago; 0 if none is known. Earlier ones are forgotten. */
  revisionBefore(ageMs: number): number {
    const limitMs = Math.ceil(this.nowMs) - ageMs;
    const at = this.#samples.findLastIndex(([atMs]) => atMs <= limitMs);
    if (at < 0) return 0;
    this.#samples.splice(0, at);
    return (this.#samples[0] as Sample)[1];
  }

  /** To be called first. Rejects if the file is not usable; the timeline then begins now. */
  async load(): Promise<void> {
    const { disk, folder, clusterId } = this.#place;
    const bytes = await disk.read(join(folder, FILE));
    if (bytes === null) return;
    const text = Buffer.from(bytes).toString();
    const body = text.slice(text.indexOf('\n') + 1);
    if (text !== sealed(body)) throw new Error(`${join(folder, FILE)} is damaged, or of another format`);
    const saved = JSON.parse(body) as Saved;
    if (saved.clusterId !== clusterId) return;
    this.#originMs -= saved.nowMs;
    this.#samples = saved.samples;
  }

  save(): Promise<void> {
    const { disk, folder, clusterId } = this.#place;
    const saved: Saved = { clusterId, nowMs: Math.floor(this.nowMs), samples: this.#samples };
    return disk.write(join(folder, FILE), sealed(JSON.stringify(saved)), { sync: true });
  }
}

function sealed(body: string): string {
  return `${FORMAT} ${crc32c(Buffer.from(body))}\n${body}`;
}

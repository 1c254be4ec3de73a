// The journal that the copies of `fixtures/loaded-copy.mjs` write, and what must hold in it.
import { openSync, readSync } from 'node:fs';
import type { ClusterStatus } from '../../src/index.js';

interface Fields {
  join: object;
  leave: object;
  left: object;
  status: ClusterStatus;
  job: { generation: number; due: number };
  held: { what: 'lock' | 'leader'; token: number };
  unblocked: { held: boolean; aborted: boolean };
  updated: { generation: number; total: number; own: number; sum: number };
  'went-back': object;
  voters: { hosts: string[] };
  failed: { code: string; text: string };
}

type Entry<Event extends keyof Fields> = Fields[Event] & { event: Event; copy: string; at: number };

export const journalTime = (): number => Number(process.hrtime.bigint()) / 1e6;

export class Journal {
  /** The times with two clusters. Their tokens are not ordered, but later ones must be above all of them. */
  readonly splits: { from: number; to: number }[] = [];
  readonly #descriptor: number;
  readonly #entries = new Map<string, unknown[]>();
  readonly #buffer = Buffer.alloc(65_536);
  #rest = '';

  constructor(file: string) {
    this.#descriptor = openSync(file, 'a+');
  }

  /** In the order in which they were written. */
  all<Event extends keyof Fields>(event: Event): Entry<Event>[] {
    for (let bytes = 1; bytes > 0;) {
      bytes = readSync(this.#descriptor, this.#buffer);
      const lines = (this.#rest + this.#buffer.toString('latin1', 0, bytes)).split('\n');
      this.#rest = lines.pop() as string;
      for (const entry of lines.map((line) => JSON.parse(line) as Entry<Event>)) {
        if (!this.#entries.get(entry.event)?.push(entry)) this.#entries.set(entry.event, [entry]);
      }
    }
    return (this.#entries.get(event) ?? []) as Entry<Event>[];
  }

  last<Event extends keyof Fields>(event: Event, copy: string): Entry<Event> | undefined {
    return this.all(event).findLast((entry) => entry.copy === copy);
  }

  /** The ids of the clusters that have done work. */
  generations(): number[] {
    return [...new Set([...this.all('job'), ...this.all('updated')].map(({ generation }) => generation))];
  }

  /** One text for each broken promise. */
  violations(): string[] {
    return [
      ...this.generations().flatMap((id) => [...this.#jobFaults(id), ...this.#updateFaults(id)]),
      ...this.#tokenFaults('lock'),
      ...this.#tokenFaults('leader'),
      ...this.all('went-back').map(({ copy }) => `the value went back at ${copy}`),
      ...this.all('unblocked').flatMap(({ copy, held, aborted }) =>
        held || !aborted ? `${copy} missed its loss` : [],
      ),
    ];
  }

  #jobFaults(id: number): string[] {
    const times = this.all('job').flatMap(({ generation, due }) => (generation === id ? due : []));
    return repeated(times).map((due) => `the time ${due} was claimed twice`);
  }

  /** Across generations. If two holds had overlapped, a lower token would follow a higher one. */
  #tokenFaults(what: string): string[] {
    const holds = this.all('held').filter((hold) => hold.what === what);
    let highest = { token: 0, copy: '' };
    return holds
      .sort((a, b) => a.at - b.at)
      .flatMap(({ token, copy, at }) => {
        const before = highest;
        if (token > before.token) highest = { token, copy };
        const isFine = token > before.token || (token === before.token && copy === before.copy);
        const isSplit = this.splits.some(({ from, to }) => from <= at && at <= to);
        return isFine || isSplit ? [] : `${what}: ${copy} had ${token} after ${before.copy} had ${before.token}`;
      });
  }

  /** Each update adds one to the total and to the count of its copy, which only an unknown outcome may add more to. */
  #updateFaults(id: number): string[] {
    const updates = this.all('updated').filter(({ generation }) => generation === id);
    const faults = repeated(updates.map(({ total }) => total)).map((total) => `two updates made ${total}`);
    const unknown = this.all('failed').filter(({ code }) => code === 'outcome-unknown');
    const previous = new Map<string, Entry<'updated'>>();
    for (const update of updates) {
      const { copy, own, total, sum, at } = update;
      // A later generation may begin with any part of a copy's count.
      const before = previous.get(copy) ?? { own: id === this.generations()[0] ? 0 : own - 1, at: 0 };
      const doubts = unknown.filter((one) => one.copy === copy && one.at > before.at && one.at < at).length;
      if (own <= before.own || own > before.own + 1 + doubts || sum !== total) {
        faults.push(`${copy} counted ${own} after ${before.own}, at the total ${total}`);
      }
      previous.set(copy, update);
    }
    return faults;
  }
}

function repeated(numbers: readonly number[]): number[] {
  return [...numbers].sort((a, b) => a - b).filter((number, index, sorted) => number === sorted[index - 1]);
}

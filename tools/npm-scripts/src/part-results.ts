// The latest result of each part of the long tier. They are kept in files, so that a run can be resumed.
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { PartName } from './long-parts.js';
import type { Counts } from './tier-summary.js';

export interface PartResult extends Counts {
  readonly part: PartName;
  /** `incomplete`: nothing failed, but a test was skipped that should have run. */
  readonly outcome: 'passed' | 'failed' | 'incomplete';
  readonly commit: string;
  readonly seed: number;
  readonly minutes: number;
}

export class PartResults {
  readonly #folder: string;

  constructor(folder: string) {
    this.#folder = folder;
    mkdirSync(folder, { recursive: true });
  }

  get(part: PartName): PartResult | undefined {
    const path = this.#pathOf(part);
    return existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as PartResult) : undefined;
  }

  save(result: PartResult): void {
    const path = this.#pathOf(result.part);
    writeFileSync(`${path}.new`, `${JSON.stringify(result, null, 2)}\n`);
    renameSync(`${path}.new`, path);
  }

  delete(part: PartName): void {
    rmSync(this.#pathOf(part), { force: true });
  }

  #pathOf(part: PartName): string {
    return join(this.#folder, `${part}.json`);
  }
}

const COLUMNS = ['part', 'outcome', 'passed', 'failed', 'skipped', 'minutes', 'commit', 'seed'] as const;

export function formatTable(results: readonly PartResult[]): string {
  const rows = [COLUMNS, ...results.map((result) => COLUMNS.map((column) => String(result[column])))];
  const widthOf = (column: number): number => Math.max(...rows.map((row) => row[column]?.length ?? 0));
  const lines = rows.map((row) => row.map((cell, column) => cell.padEnd(widthOf(column))).join('  '));
  return lines.map((line) => line.trimEnd()).join('\n');
}

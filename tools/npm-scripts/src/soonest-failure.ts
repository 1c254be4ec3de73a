// An order of test files for runs that end at the first failure. Vitest's own order begins with the longest file.
import { relative } from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Vitest remembers only a file's last run, in which most of its tests may have been left out. */
const longestMs = new Map<string, number>();

/** The files that failed last time, then the quickest. */
export class SoonestFailure extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return files
      .map((file) => ({ file, ...this.#pastOf(file) }))
      .sort((a, b) => Number(b.failed) - Number(a.failed) || a.ms - b.ms)
      .map(({ file }) => file);
  }

  #pastOf({ project, moduleId }: TestSpecification): { failed: boolean; ms: number } {
    const last = this.ctx.cache.getFileTestResults(`${project.name}:${relative(this.ctx.config.root, moduleId)}`);
    const ms = Math.max(longestMs.get(moduleId) ?? 0, last?.duration ?? 0);
    longestMs.set(moduleId, ms);
    return { failed: last?.failed ?? false, ms };
  }
}

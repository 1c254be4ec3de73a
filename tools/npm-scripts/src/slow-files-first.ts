// The order of test files. In a fresh clone, vitest orders them by size, so a small slow file could run alone at the end.
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { SLOW_FILES } from './slow-files.js';

const isSlow = ({ moduleId }: TestSpecification): boolean => SLOW_FILES.some((path) => moduleId.endsWith(path));

/** The files of a project stay together, since a worker is restarted for another project. */
export class SlowFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).sort(
      (a, b) => a.project.name.localeCompare(b.project.name) || Number(isSlow(b)) - Number(isSlow(a)),
    );
  }
}

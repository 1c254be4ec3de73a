// A vitest reporter that writes a `RunReport` to the file named by TEST_REPORT_FILE. Vitest's JSON reporter is not enough
// to decide on a retry: it reduces errors to text, and omits unhandled errors and those of a suite's hooks.
import { writeFileSync } from 'node:fs';
import type { Reporter, TestCase, TestModule, TestRunEndReason, Vitest } from 'vitest/node';
import type { Counts } from './tier-summary.js';

const MAX_CAUSES = 10;

export interface ReportedError {
  readonly name: string;
  readonly message: string;
  readonly code?: string | number;
  readonly cause?: ReportedError;
}

export interface FileReport extends Counts {
  readonly path: string;
  readonly project: string;
  /** With its imports and hooks. */
  readonly durationMs: number;
  /** For each skipped test: its file, suites and title, and its note in brackets if it has one. */
  readonly skips: readonly string[];
  /** Failed tests, suites with a failed hook, and the file itself if it did not load. Each counts in `failed`. */
  readonly failures: readonly { readonly name: string; readonly errors: readonly ReportedError[] }[];
}

export interface RunReport {
  readonly files: readonly FileReport[];
  /** False if the run was interrupted, or had an error outside of its tests, such as an unhandled rejection. */
  readonly complete: boolean;
}

export default class RunReporter implements Reporter {
  #defersSlowTests = false;

  onInit({ config }: Vitest): void {
    this.#defersSlowTests = config.tagsFilter?.includes('!slow') ?? false;
  }

  onTestRunEnd(modules: readonly TestModule[], unhandled: readonly unknown[], reason: TestRunEndReason): void {
    const report: RunReport = {
      files: modules.map((module) => this.#reportFile(module)),
      complete: unhandled.length === 0 && reason !== 'interrupted',
    };
    writeFileSync(process.env['TEST_REPORT_FILE'] as string, JSON.stringify(report));
  }

  #reportFile(module: TestModule): FileReport {
    const { children, relativeModuleId } = module;
    const failures = [
      ...[module, ...children.allSuites()].filter((suite) => suite.errors().length > 0),
      ...children.allTests('failed'),
    ].map((task) => ({
      name: task.type === 'module' ? relativeModuleId : `${relativeModuleId} > ${task.fullName}`,
      errors: (task.type === 'test' ? (task.result().errors ?? []) : task.errors()).map((error) => reportError(error)),
    }));
    const notRun = [...children.allTests('skipped'), ...children.allTests('pending')];
    const skips = notRun.filter(({ tags }) => !(this.#defersSlowTests && tags.includes('slow'))).map(describeSkip);
    const { collectDuration, duration } = module.diagnostic();
    return {
      path: module.moduleId,
      project: module.project.name,
      durationMs: Math.round(collectDuration + duration),
      passed: [...children.allTests('passed')].length,
      failed: failures.length,
      skipped: skips.length,
      deferred: notRun.length - skips.length,
      skips,
      failures,
    };
  }
}

function describeSkip(test: TestCase): string {
  const result = test.result();
  const note = result.state === 'skipped' && result.note !== undefined ? ` [${result.note}]` : '';
  return `${test.module.relativeModuleId} > ${test.fullName}${note}`;
}

function reportError(error: unknown, depth = 0): ReportedError {
  const { name, message, code, cause } = Object(error) as Record<string, unknown>;
  return {
    name: String(name),
    message: String(message),
    ...((typeof code === 'string' || typeof code === 'number') && { code }),
    ...(cause !== undefined && depth < MAX_CAUSES && { cause: reportError(cause, depth + 1) }),
  };
}

/** Runs the commands of `docs/kubernetes.md` as they are printed there. */
import { strict as assert } from 'node:assert';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../deploy-files.js';
import type { Release } from './release.js';

/** The code blocks under a heading. */
function blocksOf(heading: string, language: 'sh' | 'yaml'): string {
  const sections = readFileSync(join(ROOT, 'docs/kubernetes.md'), 'utf8').split(/^##+ /m);
  const section = sections.find((text) => text.startsWith(`${heading}\n`)) ?? '';
  const blocks = [...section.matchAll(/^```(\w+)\n(.*?)^```/gms)].filter(([, found]) => found === language);
  assert.notDeepEqual(blocks, [], `the page has no ${language} block under "${heading}"`);
  return blocks.map(([, , text]) => text).join('');
}

/** Resolves to the output of the commands under a heading. `answer` is their standard input. */
export function follow(release: Release, heading: string, answer = ''): Promise<string> {
  return release.shell(`exec <<<'${answer}'\n${blocksOf(heading, 'sh')}`);
}

/** Applies a chart as Argo CD does, with the manual's values. Flags may follow the path in `chart`. */
export function syncWithoutLookup(release: Release, chart: string): Promise<string> {
  return release.shell(
    `helm template understudy ${chart} -f - <<'END' | kubectl apply -f -\n${blocksOf('GitOps', 'yaml')}END`,
  );
}

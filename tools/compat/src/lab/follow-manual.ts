/** Runs the commands of the manual's pages on Kubernetes as they are printed there. */
import { strict as assert } from 'node:assert';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../deploy-files.js';
import type { Release } from './release.js';

const GUIDE = 'docs/kubernetes.md';
const DISASTERS = 'docs/disasters.md';
const CHART_README = 'deploy/helm/understudy/README.md';

/** The page of each section that the lab follows. */
const PAGE_OF = {
  Install: GUIDE,
  Users: GUIDE,
  TLS: GUIDE,
  Scale: GUIDE,
  Backups: GUIDE,
  Upgrade: GUIDE,
  'Roll back': GUIDE,
  Uninstall: GUIDE,
  'Reset the root password': CHART_README,
  'Switch to your own CA': CHART_README,
  GitOps: CHART_README,
  'What the pods show': DISASTERS,
  'Recover from a survivor': DISASTERS,
  'Start again from the newest backup': DISASTERS,
  'Start from a snapshot file': DISASTERS,
  'Start empty': DISASTERS,
};
type Heading = keyof typeof PAGE_OF;
export const HEADINGS = Object.keys(PAGE_OF) as Heading[];

/** The code blocks under a heading. */
export function blocksOf(heading: Heading, language: 'sh' | 'yaml'): string {
  const page = PAGE_OF[heading];
  const sections = readFileSync(join(ROOT, page), 'utf8').split(/^##+ /m);
  const section = sections.find((text) => text.startsWith(`${heading}\n`)) ?? '';
  const blocks = [...section.matchAll(/^```(\w+)\n(.*?)^```/gms)].filter(([, found]) => found === language);
  assert.notDeepEqual(blocks, [], `${page} has no ${language} block under "${heading}"`);
  return blocks.map(([, , text]) => text).join('');
}

/** Resolves to the output of the commands under a heading. `answer` is their standard input. */
export function follow(release: Release, heading: Heading, answer = ''): Promise<string> {
  return release.shell(`exec <<<'${answer}'\n${blocksOf(heading, 'sh')}`);
}

/** Applies a chart as Argo CD does, with the manual's values. Flags may follow the path in `chart`. */
export function syncWithoutLookup(release: Release, chart: string): Promise<string> {
  return release.shell(
    `helm template understudy ${chart} -f - <<'END' | kubectl apply -f -\n${blocksOf('GitOps', 'yaml')}END`,
  );
}

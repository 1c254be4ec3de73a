/**
 * `npm run generate`: writes the types of the server's options, and the marked parts of the pages in docs/reference/.
 * With `--check`, as in `npm test`, it writes nothing, and fails if a file is out of date.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { optionsSource, settingsSource } from './option-types.js';
import { alerts } from './reference/alerts.js';
import { flags, otherEtcdFlags, sharedFlags } from './reference/flags.js';
import { metrics } from './reference/metrics.js';
import { policy } from './reference/policy.js';
import { conditions } from './reference/probes.js';
import { problems } from './reference/problems.js';

const CONFIG = join(import.meta.dirname, '../src/config');
const REFERENCE = join(import.meta.dirname, '../../../docs/reference');

const { check } = parseArgs({ options: { check: { type: 'boolean' } } }).values;
update(join(CONFIG, 'server-options.ts'), optionsSource());
update(join(CONFIG, 'flag-settings.ts'), settingsSource());
updatePart('flags.md', 'flags', flags());
updatePart('flags.md', 'other flags', otherEtcdFlags());
updatePart('configuration.md', 'shared flags', sharedFlags());
updatePart('policy.md', 'settings', policy());
updatePart('problems.md', 'problems', problems());
updatePart('probes.md', 'conditions', conditions());
updatePart('alerts.md', 'alerts', alerts());
updatePart('metrics.md', 'metrics', await metrics());

function update(path: string, content: string): void {
  if (readFileSync(path, 'utf8') === content) return;
  if (check) {
    console.error(`${path} is out of date; run npm run generate`);
    process.exitCode = 1;
  } else {
    writeFileSync(path, content);
  }
}

function updatePart(page: string, name: string, content: string): void {
  const path = join(REFERENCE, page);
  const [begin, end] = [`<!-- ${name}: written by npm run generate -->`, `<!-- end of ${name} -->`];
  const [before = '', rest = ''] = readFileSync(path, 'utf8').split(begin);
  if (!rest.includes(end)) throw new Error(`${path} needs the markers ${begin} and ${end}`);
  update(path, `${before}${begin}\n\n${content}\n\n${rest.slice(rest.indexOf(end))}`);
}

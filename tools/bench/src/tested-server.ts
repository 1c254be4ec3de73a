/**
 * Sets the environment of the servers, so import it first. The bench starts the server that is bundled for users of the
 * repository, with the memory options of the systemd unit.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseEnv } from 'node:util';

const ROOT = new URL('../../../', import.meta.url);
const unitEnvironment = parseEnv(readFileSync(new URL('deploy/systemd/understudy.env', ROOT), 'utf8'));

process.env['TESTED_SERVER'] ??= fileURLToPath(new URL('dist/understudy.js', ROOT));
for (const name of ['NODE_OPTIONS', 'MALLOC_ARENA_MAX']) process.env[name] ??= unitEnvironment[name];
// With this variable, Node may parse all root certificates at its start, for no use here.
delete process.env['NODE_EXTRA_CA_CERTS'];

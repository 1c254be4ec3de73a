/** To be imported first: the bench starts the server that is bundled for users of the repository, as the tests do. */
import { fileURLToPath } from 'node:url';

process.env['TESTED_SERVER'] ??= fileURLToPath(new URL('../../../dist/understudy.js', import.meta.url));
// With this variable, Node 20 parses all root certificates before it runs anything: 90 ms of each start, for no use here.
delete process.env['NODE_EXTRA_CA_CERTS'];

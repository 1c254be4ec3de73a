// Runs a real server for each of the options in its argument, so that dozens of standbys cost one process.
import { startServer } from '../../../server/dist/index.js';

for (const options of JSON.parse(process.argv[2])) await startServer(options);

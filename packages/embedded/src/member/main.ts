/** The program of the member's process. Its arguments are the folder in which it meets its apps, and the id of its build. */

import { createServer } from 'node:net';
import { MemberFolder } from '../link/member-folder.js';
import { keepFiles } from './keep-files.js';
import { MemberProcess } from './member-process.js';

// A terminal or a service manager signals the app too, which needs its member in order to leave.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGUSR2'] as const) process.on(signal, () => undefined);

const [path = '', build = ''] = process.argv.slice(2);
const folder = new MemberFolder(path);
const control = createServer();
void folder.listen(control).then((generation) => {
  if (generation === null) process.exit(0);
  void keepFiles(path);
  const member = new MemberProcess(folder, generation === 1, build);
  control.on('connection', (socket) => member.accept(socket));
  // The app that started this process holds the pipe until it is attached, or dead.
  process.stdin.on('close', () => member.endIfUnused()).resume();
});

/** The program of the member's process. Its argument is the folder in which it meets its apps. */
import { createServer } from 'node:net';
import { MemberFolder } from '../link/member-folder.js';
import { MemberProcess } from './member-process.js';

// A terminal or a service manager signals the app too, which needs its member in order to leave.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGUSR2'] as const) process.on(signal, () => undefined);

const folder = new MemberFolder(process.argv[2] ?? '');
const control = createServer();
const generation = await folder.listen(control);
if (generation === null) process.exit(0);

const member = new MemberProcess(folder, generation === 1);
control.on('connection', (socket) => member.accept(socket));
// The app that started this process holds the pipe until it is attached, or dead.
process.stdin.on('close', () => member.endIfUnused()).resume();

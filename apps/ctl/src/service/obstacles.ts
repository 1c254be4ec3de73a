// Why the service cannot be installed on this machine, each reason with its remedy.
import { readdirSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { machineName, TOKEN_FILE } from '@understudy/data-dir/internal/cluster-dir';
import { shellArgument } from '../output/join-environment.js';
import type { Folder } from './folder-files.js';
import { INSTALLED_FOLDER } from './installer.js';
import {
  attempt,
  findProgram,
  isHiddenFromService,
  isPeerPortOpen,
  NAME,
  runAsService,
  SYSTEM_PATH,
  tryRun,
  UID,
  userCommand,
  userNamed,
  type Variables,
} from './system.js';
import type { Service } from './systemd.js';
import { ENVIRONMENT_FILE } from './unit-files.js';

/** The first that has all the directories and filters on which the unit depends. */
const MIN_SYSTEMD = 239;
const OTHER_SUPERVISOR = 'let another supervisor run "understudy --cluster-dir FOLDER"';
const SYSTEM_WIDE = 'install Node for all users, and then the commands with "umask 022; sudo npm install --global"';
const OWN_PATH = `remove PATH from the service's variables, and link node and ${NAME} into /usr/local/bin`;

/** `variables` are those that the server will have. */
export function* obstacles(service: Service, variables: Variables, folder: Folder): Generator<string, undefined> {
  const { version } = service;
  const user = userNamed(service.userName);
  if (version === undefined) yield `systemd does not run this machine; ${OTHER_SUPERVISOR}`;
  else if (version < MIN_SYSTEMD)
    yield `systemd ${version} is too old, since the unit needs ${MIN_SYSTEMD}, and its watchdog 246; ${OTHER_SUPERVISOR}`;
  if (service.isMasked) yield `the service is masked; to allow it, run "sudo systemctl unmask ${NAME}"`;
  if (resolve('/', variables['UNDERSTUDY_CLUSTER_DIR'] ?? '') !== INSTALLED_FOLDER) {
    yield `the service does not run from ${INSTALLED_FOLDER}; if it should, set UNDERSTUDY_CLUSTER_DIR to that in ${ENVIRONMENT_FILE}`;
  }
  const [owner] = user ? [] : tryRun(['getent', 'passwd', `${UID}`]).output.split(':');
  if (owner) {
    yield `the user id ${UID} belongs to ${owner}. Choose an id that is free on all machines that share the backups, and first run on each: sudo ${userCommand('ID').join(' ')}`;
  }
  if (!service.isStartCustomized) yield* unusablePrograms(variables, service.userName);
  if (service.isRunning) return;
  const urls =
    variables['UNDERSTUDY_LISTEN_PEER_URLS'] ||
    variables['UNDERSTUDY_INITIAL_ADVERTISE_PEER_URLS'] ||
    folder.setting('listen-peer-urls');
  if ((urls === '' || urls.includes(':2380')) && isPeerPortOpen()) {
    yield 'a server already listens on port 2380, and it is not the service. Stop it, and run this again in the directory in which it was started; "sudo ss -ltnp sport 2380" shows its process';
  }
  yield* dataElsewhere(dataDirOf(variables), user?.uid ?? UID, folder);
}

export function dataDirOf(variables: Variables): string {
  return resolve('/', variables['UNDERSTUDY_DATA_DIR'] || '/var/lib/understudy');
}

/** The service would start empty, although this machine has data. */
function* dataElsewhere(dataDir: string, uid: number, folder: Folder): Generator<string> {
  const namesIn = (directory: string): string[] => attempt(() => readdirSync(directory)) ?? [];
  const hasData = (directory: string): boolean => namesIn(directory).some((name) => name !== 'lost+found');
  const isOurs = (directory: string): boolean =>
    directory.endsWith(`/${machineName()}.${NAME}`) ||
    attempt(() => readFileSync(join(directory, TOKEN_FILE), 'utf8')) === folder.setting('initial-cluster-token');
  const nearby = ['.', dirname(dirname(resolve(folder.file)))]
    .flatMap((place) => namesIn(place).map((name) => resolve(place, name)))
    .filter((path) => path.endsWith(`.${NAME}`) && isOurs(path));
  const found = (folder.dataDir ? [resolve(folder.dataDir), ...nearby] : nearby).find(hasData);
  if (found === undefined || hasData(dataDir)) return;
  const [from, to] = [found, dataDir].map(shellArgument);
  // The service's directory may be a mounted volume, which a rename cannot replace.
  yield `${found} has a server's data, but the service would start without it. To keep the data, run "sudo cp -aT ${from} ${to} && sudo chown -R ${uid} ${to} && sudo mv ${from} ${from}.old". Otherwise rename that directory`;
}

function* unusablePrograms(variables: Variables, userName: string): Generator<string> {
  const path = variables['PATH'] ?? SYSTEM_PATH;
  const remedy = path === SYSTEM_PATH ? SYSTEM_WIDE : OWN_PATH;
  // The server reports its readiness through systemd-notify.
  for (const program of ['node', NAME, 'systemd-notify']) {
    const file = findProgram(program, path);
    if (file === undefined) yield `the service would not find ${program} in its PATH, ${path}; ${remedy}`;
    else if (isHiddenFromService(realpathSync(file))) {
      yield `the service could not read ${program} at ${realpathSync(file)}, since it sees neither home directories nor /tmp; ${SYSTEM_WIDE}`;
    }
  }
  const failureWith = (env: Variables) => runAsService(userName, ['--version'], env).failure;
  const cause = failureWith(variables);
  if (cause === undefined) return;
  const failure = failureWith({ PATH: path });
  if (failure !== undefined) yield `the service could not run Node and ${NAME}; ${SYSTEM_WIDE}. The cause: ${failure}`;
  else yield `Node does not start with the service's variables; correct ${ENVIRONMENT_FILE}. The cause: ${cause}`;
}

// Why the service cannot be installed on this machine, each reason with its remedy.
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { machineName } from '@understudy/data-dir/internal/cluster-dir';
import { shellArgument } from '../output/join-environment.js';
import type { Folder } from './folder-files.js';
import { INSTALLED_FOLDER } from './installer.js';
import { attempt, isHiddenFromService, NAME, SYSTEM_PATH, tryRun, UID } from './system.js';
import { type Service, USER_COMMAND } from './systemd.js';
import { ENVIRONMENT_FILE } from './unit-files.js';

/** The first that has all the directories and filters on which the unit depends. */
const MIN_SYSTEMD = 239;
/** A line of /proc/net/tcp for a socket that listens on port 2380. */
const PEER_PORT_LISTENS = /:094C 0+:0000 0A /;
const DATA_DIR = '/var/lib/understudy';
const OTHER_SUPERVISOR = 'let another supervisor run "understudy --cluster-dir FOLDER"';
const SYSTEM_WIDE = 'install Node for all users, and then the commands with "umask 022; sudo npm install --global"';

type Variables = Readonly<NodeJS.Dict<string>>;

/** `variables` are those that the server will have. */
export function* obstacles(service: Service, variables: Variables, folder: Folder): Generator<string, undefined> {
  const { version, user } = service;
  if (version === undefined) yield `systemd does not run this machine; ${OTHER_SUPERVISOR}`;
  else if (version < MIN_SYSTEMD)
    yield `systemd ${version} is too old, since the unit needs ${MIN_SYSTEMD}, and its watchdog 246; ${OTHER_SUPERVISOR}`;
  if (service.isMasked) yield `the service is masked; to allow it, run "sudo systemctl unmask ${NAME}"`;
  if (resolve('/', variables['UNDERSTUDY_CLUSTER_DIR'] ?? '') !== INSTALLED_FOLDER) {
    yield `the service does not run from ${INSTALLED_FOLDER}; if it should, set UNDERSTUDY_CLUSTER_DIR to that in ${ENVIRONMENT_FILE}`;
  }
  const [owner] = user ? [] : tryRun(['getent', 'passwd', `${UID}`]).output.split(':');
  if (owner) {
    yield `the user id ${UID} belongs to ${owner}. Choose an id that is free on all machines that share the backups, and first run on each: sudo ${USER_COMMAND.join(' ').replace(`${UID}`, 'ID')}`;
  }
  if (service.isRunning) return;
  yield* otherServer(variables, folder);
  yield* dataElsewhere(variables['UNDERSTUDY_DATA_DIR'] || DATA_DIR, user?.uid ?? UID, folder);
  yield* unusablePrograms(variables['PATH'] ?? SYSTEM_PATH, service);
}

function* otherServer(variables: Variables, { setting }: Folder): Generator<string> {
  const urls =
    variables['UNDERSTUDY_LISTEN_PEER_URLS'] ||
    variables['UNDERSTUDY_INITIAL_ADVERTISE_PEER_URLS'] ||
    setting('listen-peer-urls');
  if (urls && !urls.includes(':2380')) return;
  if (
    ['tcp', 'tcp6'].some((table) => attempt(() => PEER_PORT_LISTENS.test(readFileSync(`/proc/net/${table}`, 'utf8'))))
  ) {
    yield 'a server already listens on port 2380, and it is not the service. Stop it, and run this again in the directory in which it was started; "sudo ss -ltnp sport 2380" shows its process';
  }
}

/** The service would start empty, although this machine has data. */
function* dataElsewhere(dataDir: string, uid: number, folder: Folder): Generator<string> {
  const namesIn = (directory: string): string[] => attempt(() => readdirSync(directory)) ?? [];
  const hasData = (directory: string): boolean => namesIn(directory).some((name) => name !== 'lost+found');
  const isOurs = (directory: string): boolean =>
    directory.endsWith(`/${machineName()}.${NAME}`) ||
    attempt(() => readFileSync(join(directory, 'cluster-dir-token'), 'utf8')) ===
      folder.setting('initial-cluster-token');
  const nearby = ['.', dirname(dirname(resolve(folder.file)))]
    .flatMap((place) => namesIn(place).map((name) => resolve(place, name)))
    .filter((path) => path.endsWith(`.${NAME}`) && isOurs(path));
  const found = (folder.dataDir ? [resolve(folder.dataDir), ...nearby] : nearby).find(hasData);
  if (found === undefined || hasData(dataDir)) return;
  const [from, to] = [found, dataDir].map(shellArgument);
  // systemd gives only the default directory to the user.
  const chown = dataDir === DATA_DIR ? '' : ` && sudo chown -R ${uid} ${to}`;
  yield `${found} has a server's data, but the service would start without it. To keep the data, run "sudo mv -T ${from} ${to}${chown}". Otherwise rename that directory`;
}

function* unusablePrograms(path: string, { user }: Service): Generator<string> {
  for (const program of ['node', NAME]) {
    const file = path
      .split(':')
      .map((directory) => join(directory, program))
      .find((one) => existsSync(one));
    if (file === undefined) yield `the service would not find ${program} in ${path}; ${SYSTEM_WIDE}`;
    else if (isHiddenFromService(realpathSync(file))) {
      yield `the service could not read ${program} at ${realpathSync(file)}, since it sees neither home directories nor /tmp; ${SYSTEM_WIDE}`;
    }
  }
  const asUser = process.getuid?.() === 0 ? (user ?? { uid: UID, gid: UID }) : {};
  const { failure } = tryRun(['env', NAME, '--version'], {
    ...asUser,
    env: { PATH: path, NODE_DISABLE_COMPILE_CACHE: '1' },
  });
  if (failure !== undefined) yield `the service could not run Node and ${NAME}; ${SYSTEM_WIDE}. The cause: ${failure}`;
}

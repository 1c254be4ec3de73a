// The environment file of the service, which keeps the operator's lines, and the variables that the server will have.
import { readSecretFile } from '@understudy/text-files';
import { CtlError, ExitCode } from '../exit-code.js';
import { assignment, readEnvironment } from './environment-syntax.js';
import { attempt, type Variables } from './system.js';
import type { Service } from './systemd.js';
import { ENVIRONMENT_FILE, shipped } from './unit-files.js';

const MAX_BYTES = 1024 * 1024;

/** @throws CtlError if systemd would misread a line */
export function environmentOf(service: Service, zone: string | undefined): { text: string; variables: Variables } {
  let text = installedText() ?? shipped('understudy.env');
  const installed = variablesIn(ENVIRONMENT_FILE, text, service);
  // The operator has prepared the file, as for S3. The last assignment of a variable counts.
  if (!service.isLoaded && installed['UNDERSTUDY_CLUSTER_DIR'] === undefined) {
    text = `${shipped('understudy.env')}\n${text}`;
  }
  if (zone !== undefined && zone !== (installed['UNDERSTUDY_ZONE'] ?? '')) text = withZone(text, zone);
  const files = service.environmentFiles.includes(ENVIRONMENT_FILE)
    ? service.environmentFiles
    : [ENVIRONMENT_FILE, ...service.environmentFiles];
  const textOf = (file: string): string =>
    file === ENVIRONMENT_FILE ? text : (attempt(() => asIs(readSecretFile(file, MAX_BYTES).bytes)) ?? '');
  const assigned = files.map((file) => variablesIn(file, textOf(file), service));
  return { text, variables: Object.assign({}, service.variables, ...assigned) };
}

/** Undefined if it cannot be read. It is written back in UTF-8, and its comments may be in any code page. */
function installedText(): string | undefined {
  const file = attempt(() => readSecretFile(ENVIRONMENT_FILE, MAX_BYTES));
  return file && (file.text ?? asIs(file.bytes));
}

/** systemd knows neither another encoding nor a byte-order mark. */
function asIs(bytes: Buffer): string {
  return bytes.toString().replace(/\r\n?/g, '\n');
}

function variablesIn(file: string, text: string, { version }: Service): Variables {
  const { variables, faults } = readEnvironment(text, version);
  const [first, ...more] = faults;
  if (first === undefined) return variables;
  const others = more.length === 0 ? '' : `. Other faulty lines: ${more.map(({ line }) => line).join(', ')}`;
  const subject = first.name === undefined ? '' : ` (${first.name})`;
  throw new CtlError(ExitCode.error, `line ${first.line} of ${file}${subject} ${first.reason}${others}`);
}

function withZone(text: string, zone: string): string {
  const line = assignment('UNDERSTUDY_ZONE', zone);
  const place = [/^[ \t]*UNDERSTUDY_ZONE[ \t]*=.*/gm, /^#UNDERSTUDY_ZONE=.*/m].find((one) => text.search(one) >= 0);
  return place ? text.replace(place, () => line) : `${text.trimEnd()}\n${line}\n`;
}

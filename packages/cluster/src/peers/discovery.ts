/**
 * Asks other machines about their cluster: before a start, since an existing cluster must never be bootstrapped again,
 * and on every standby. The request is GET /members on the peer port. For a client URL, the peer URLs are looked up
 * first.
 */
import type { IncomingHttpHeaders } from 'node:http';
import { asInitialDirectories } from '../identity/initial-directories.js';
import { type Destination, destinationsOf, dialTo } from '../net/addresses.js';
import { type Dial, type Fetched, PLAIN_DIAL } from '../net/dial.js';
import { fetchAnswer } from '../net/fetch-json.js';
import { isId } from '../records/member-id.js';
import type { ClusterReport, MemberView } from '../records/member-view.js';
import { type ClusterMemory, machineInHeaders, memoryInHeaders, type Responder } from './cluster-memory.js';
import { askForSecret, SECRET_HEADER } from './secret-comparison.js';

export const MEMBERS_PATH = '/members';
/** A machine sends its peer URL in order to be found, even if no name lists it. */
export const CALLER_HEADER = 'understudy-caller';
/** The HTTP status with which a replica refuses plain text. */
export const ENCRYPTION_REQUIRED = 426;
export const REFUSES_PLAIN_TEXT = 'it accepts only encrypted connections; remove tls: false here';
export const ASK_TIMEOUT_MS = 2000;
/** A name may have thousands of standbys behind it, and each of them knows the members. */
const MAX_ADDRESSES = 16;

/** What the machine at `url` says about its cluster. */
export type Answer = {
  readonly url: string;
  readonly machine?: Responder | undefined;
  /** One of the two machines has a cluster secret, and they share none: see `Dial.secrets`. */
  readonly secretDiffers?: boolean | undefined;
  readonly headers?: IncomingHttpHeaders;
  /** This machine has reached itself at an address that is not its own, such as a load balancer's. */
  readonly isIndirect?: boolean;
} & (
  | { readonly kind: 'member'; readonly report: ClusterReport }
  | ClusterMemory
  /** `unsure`: something runs there, and does not say whether it had a cluster. */
  | { readonly kind: 'unsure' | 'silent'; readonly cause: string }
);

/** One answer for each of `urls`. Never rejects. */
export function survey(
  urls: readonly string[],
  dial: Dial = PLAIN_DIAL,
  timeoutMs = ASK_TIMEOUT_MS,
): Promise<Answer[]> {
  const question = dial.secrets && askForSecret(dial.secrets);
  const headers = {
    ...dial.headers,
    ...(question && { [SECRET_HEADER]: question.header }),
    ...(dial.caller && { [CALLER_HEADER]: dial.caller }),
  };
  const ask = (url: string): Promise<Answer> =>
    (dial.fetch ?? fetchAnswer)(`${url}${MEMBERS_PATH}`, { dial, timeoutMs, headers }).then(
      (fetched) => ({
        ...answerIn(url, fetched),
        machine: machineInHeaders(fetched.headers),
        headers: fetched.headers,
        secretDiffers: question?.isMismatch(fetched.headers[SECRET_HEADER]?.toString()),
      }),
      (error: Error) => ({ url, kind: 'silent', cause: error.message }),
    );
  return Promise.all([...new Set(urls)].map(ask));
}

/** The machines behind the name of `url`, or some of them if there are many; else why there are none. */
export async function someDestinations(url: string, dial: Dial): Promise<Destination[] | string> {
  const all = await destinationsOf(url, dial).catch((error: Error) => error.message);
  if (typeof all === 'string' || all.length <= MAX_ADDRESSES) return all;
  const from = Math.floor(Math.random() * all.length);
  return [...all.slice(from), ...all].slice(0, MAX_ADDRESSES);
}

/** Like `survey`, with an answer for each machine behind a name. */
export async function surveyAddresses(
  urls: readonly string[],
  dial: Dial,
  timeoutMs = ASK_TIMEOUT_MS,
): Promise<Answer[]> {
  const ask = async (url: string): Promise<Answer[]> => {
    const found = await someDestinations(url, dial);
    if (typeof found === 'string') return [{ url, kind: 'silent', cause: found }];
    return (await Promise.all(found.map((one) => survey([url], dialTo(one, dial), timeoutMs)))).flat();
  };
  return (await Promise.all([...new Set(urls)].map(ask))).flat();
}

export function reportsIn(answers: readonly Answer[]): ClusterReport[] {
  return answers.flatMap((answer) => (answer.kind === 'member' ? [answer.report] : []));
}

/** The reports of those `urls` that answer with one. Never rejects. */
export async function askCluster(
  urls: readonly string[],
  dial: Dial = PLAIN_DIAL,
  timeoutMs = ASK_TIMEOUT_MS,
): Promise<ClusterReport[]> {
  return reportsIn(await survey(urls, dial, timeoutMs));
}

/** The same, but `urls` may also be peer URLs of standbys, and client URLs of members or standbys. Never rejects. */
export async function findCluster(
  urls: readonly string[],
  dial: Dial = PLAIN_DIAL,
  timeoutMs = ASK_TIMEOUT_MS,
): Promise<ClusterReport[]> {
  const answers = await surveyAddresses(urls, dial, timeoutMs);
  return reportsIn([...answers, ...(await askReferred(answers, dial, timeoutMs))]);
}

/** Asks the members that the answers point to, unless one of the answers names a leader. */
export async function askReferred(
  answers: readonly Answer[],
  dial: Dial,
  timeoutMs = ASK_TIMEOUT_MS,
): Promise<Answer[]> {
  if (reportsIn(answers).some(({ leaderId }) => leaderId !== '')) return [];
  const lists = await Promise.all(
    answers.map((answer) => {
      if (answer.kind === 'remembers') return answer.peerUrls;
      return answer.kind === 'unsure' ? (dial.locate?.(answer.url, dial, timeoutMs) ?? []) : [];
    }),
  );
  const unasked = lists.flat().filter((url) => !answers.some((answer) => answer.url === url));
  return survey(unasked, dial, timeoutMs);
}

function answerIn(url: string, { status, headers, json }: Fetched): Answer {
  if (isReport(json)) {
    const { leaderId = '', appliedIndex = 0, founders } = json;
    const checked = founders === undefined ? {} : { founders: asInitialDirectories(founders) };
    return { url, kind: 'member', report: { ...json, leaderId, appliedIndex, ...checked } };
  }
  const memory = memoryInHeaders(headers);
  if (memory !== null) return { url, ...memory };
  if (status === ENCRYPTION_REQUIRED) return { url, kind: 'unsure', cause: REFUSES_PLAIN_TEXT };
  const cause = status === 503 ? 'it is starting' : `status ${status}: a standby of 0.1.0, or no peer port`;
  return { url, kind: 'unsure', cause };
}

/** 0.1.0 may leave out some fields. Its report is read so that it can be refused by name. */
type AnyReport = Omit<ClusterReport, 'leaderId' | 'appliedIndex'> & Partial<ClusterReport>;

function isReport(report: unknown): report is AnyReport {
  if (!isObject(report)) return false;
  const { clusterId, members, leaderId, appliedIndex } = report;
  const leader = leaderId === undefined || leaderId === '' || isId(leaderId);
  const applied = appliedIndex === undefined || Number.isSafeInteger(appliedIndex);
  return isId(clusterId) && Array.isArray(members) && members.every(isMember) && leader && applied;
}

function isMember(member: unknown): member is MemberView {
  if (!isObject(member)) return false;
  const { id, peerUrls, clientUrls, directoryId, life } = member;
  return (
    isIncarnation(life) && isId(id) && typeof directoryId === 'string' && isTextList(peerUrls) && isTextList(clientUrls)
  );
}

function isIncarnation(value: unknown): boolean {
  if (value === undefined || value === null) return true;
  return isObject(value) && Number.isSafeInteger(value['bootCount']) && Number.isSafeInteger(value['lifeId']);
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

function isTextList(value: unknown): value is string[] {
  return Array.isArray(value) && value.every(isText);
}

function isText(value: unknown): value is string {
  return typeof value === 'string';
}

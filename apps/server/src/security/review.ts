/**
 * Checks that no machine admits a caller whom a voter refuses, and sums up what protects the cluster. Each machine is
 * compared with each voter, so two voters with the same mistake do not hide each other. The exceptions are logins by
 * certificate and token keys, which count only if no voter shares them. Pure.
 */
import { type Problem, problemOf } from '@understudy/membership';
import type { ClusterSecurity, PortSecurity } from '@understudy/protocol';
import { certificateProblems } from '../member/health/certificate-problems.js';
import { anonymousGaps, type Gap, gap, handshakeGaps, PROTECTIONS, protectionOf } from './port-gaps.js';
import type { ReviewedMachine } from './reviewed-machine.js';

export interface SecurityReview {
  readonly summary: ClusterSecurity;
  readonly problems: readonly Problem[];
}

interface Setup {
  readonly requiresLogin: boolean;
  /** The leader runs with `--cluster-dir`. */
  readonly hasFolder: boolean;
}

interface Baseline extends Setup {
  /** The voters that have reported. */
  readonly voters: readonly ReviewedMachine[];
}

/** The most standbys that are named for each kind of problem. */
const MAX_NAMED_STANDBYS = 5;
const MAX_FAULT_CHARACTERS = 400;
const COPY_FOLDER =
  'Copy the current cluster folder to every machine, which needs no restart. Stop a machine that you no longer trust instead.';

export function reviewSecurity(machines: readonly ReviewedMachine[], setup: Setup, nowMs: number): SecurityReview {
  const baseline = { ...setup, voters: machines.filter(({ role, report }) => role === 'voter' && report) };
  const problems = machines.flatMap((machine) => [...problemsOf(machine, baseline)]);
  const expiries = machines.flatMap(({ report }) => report?.certificates ?? []);
  const firstExpiryMs = expiries.reduce((first, { expiresMs }) => Math.min(first, expiresMs), Number.POSITIVE_INFINITY);
  const backups = machines.filter(isMember).flatMap(({ report }) => report?.encryptsBackups ?? []);
  const unchecked = machines.filter(({ report }) => report === undefined).length;
  // If all have reported and none has a port for the network, clients use local ones.
  const fallback = unchecked > 0 ? 'unknown' : 'plain';
  const summary = {
    requiresLogin: setup.requiresLogin,
    clients:
      weakest(machines.filter((machine) => !isShielded(machine, baseline)).map(({ client }) => client)) ?? fallback,
    peers: weakest(machines.map(({ peer }) => peer)) ?? fallback,
    expiresInMs: expiries.length === 0 ? undefined : Math.max(0, firstExpiryMs - nowMs),
    encryptsBackups: backups.length === 0 ? undefined : !backups.includes(false),
    unchecked,
    exposed: problems.filter(({ code }) => code === 'admits-more').length,
  };
  return { summary, problems: withFewStandbys(problems) };
}

function* problemsOf(machine: ReviewedMachine, baseline: Baseline): Generator<Problem> {
  const { subject, report, localUrls } = machine;
  const voters = baseline.voters.filter((voter) => voter !== machine);
  const against = (find: typeof anonymousGaps, side: 'client' | 'peer'): Gap[] =>
    voters.flatMap((voter) => [...find(side, machine[side], voter[side])]);
  const anonymous = against(anonymousGaps, 'client');
  const gaps = [
    ...(isShielded(machine, baseline) ? [] : anonymous),
    ...against(anonymousGaps, 'peer'),
    ...(report ? [...against(handshakeGaps, 'client'), ...against(handshakeGaps, 'peer')] : []),
    ...credentialGaps(machine, { ...baseline, voters }),
  ];
  if (gaps.length > 0) {
    const problem = withGaps('admits-more', machine, gaps);
    // A restart with an outdated folder would cut the machine off.
    const hasOtherFolder = baseline.hasFolder && gaps.every(({ isOtherCa }) => isOtherCa);
    yield hasOtherFolder ? { ...problem, remedy: COPY_FOLDER } : problem;
  }
  if (anonymous.length > 0 && isShielded(machine, baseline)) yield withGaps('refuses-clients', machine, anonymous);
  else if (report?.forwardingFault) yield problemOf('cannot-forward', subject, printable(report.forwardingFault));
  // If all voters have such a port, a member's is nothing to point out.
  const isUnusual = voters.some(
    (voter) =>
      protectionOf(voter.client) !== 'plain' &&
      voter.client.hasTls &&
      !(isMember(machine) && voter.localUrls.length > 0),
  );
  if (localUrls.length > 0 && isUnusual) yield problemOf('local-port', subject, localUrls.join());
  if (lacksBackupFlags(machine, voters)) yield problemOf('lacks-backup-flags', subject);
  if (hasOtherBackupKey(machine, voters)) yield problemOf('other-backup-key', subject);
  const unusable = new Set(report?.unusableFlags.map((flag) => `--${flag}`));
  if (unusable.size > 0) yield problemOf('tls-files-unusable', subject, [...unusable].join(' and '));
  yield* certificateProblems(subject, report?.certificates ?? []);
}

/** Any process that reaches the peer port can send this text. */
function printable(text: string): string {
  return text.slice(0, MAX_FAULT_CHARACTERS).replace(/[^ -~]/g, '?');
}

function isMember({ subject }: ReviewedMachine): boolean {
  return 'id' in subject;
}

/** A standby forwards an unverified caller without a certificate, so voters that require one refuse that caller. */
function isShielded(machine: ReviewedMachine, { voters }: Baseline): boolean {
  if (isMember(machine)) return false;
  return voters.every(({ client }) => client.hasTls && protectionOf(client) === 'mutual-tls');
}

/** Credentials that only this member accepts, or that it does not ask for. A standby checks none. */
function* credentialGaps(machine: ReviewedMachine, { voters, requiresLogin }: Baseline): Generator<Gap> {
  const { report, role, peer } = machine;
  if (!isMember(machine) || report === undefined || voters.length === 0) return;
  if (requiresLogin) {
    const isAlone = (field: 'certificateLogin' | 'tokenKey') =>
      report[field] && voters.every((voter) => voter.report?.[field] !== report[field]);
    if (isAlone('certificateLogin')) yield gap('it accepts a certificate as a login', 'client-cert-auth');
    if (isAlone('tokenKey')) yield gap('it accepts tokens that another key has signed', 'auth-token');
    return;
  }
  const lacksSecret = !report.hasSecret && voters.some((voter) => voter.report?.hasSecret);
  if (lacksSecret && role === 'voter' && protectionOf(peer) !== 'mutual-tls') {
    yield gap('it accepts machines without the secret whenever it leads', 'cluster-secret-file');
  }
}

function lacksBackupFlags({ role, report }: ReviewedMachine, voters: readonly ReviewedMachine[]): boolean {
  if (role !== 'standby' || report === undefined || report.encryptsBackups) return false;
  const settings = voters.flatMap((voter) => voter.report?.encryptsBackups ?? []);
  return settings.length > 0 && !settings.some((encrypts) => encrypts === report.encryptsBackups);
}

function hasOtherBackupKey({ role, report }: ReviewedMachine, voters: readonly ReviewedMachine[]): boolean {
  if (role !== 'standby' || report?.backupKeyId === undefined) return false;
  const ids = voters.flatMap((voter) => voter.report?.backupKeyId ?? []);
  return ids.length > 0 && !ids.includes(report.backupKeyId);
}

function withGaps(
  code: 'admits-more' | 'refuses-clients',
  { subject }: ReviewedMachine,
  gaps: readonly Gap[],
): Problem {
  const list = (field: 'text' | 'closedBy'): string => [...new Set(gaps.map((one) => one[field]))].join(', and ');
  return { ...problemOf(code, subject, list('text')), remedy: `Restart it with ${list('closedBy')}.` };
}

function weakest(ports: readonly PortSecurity[]): string | undefined {
  const found = new Set(ports.filter(({ hasTls, plainUrls }) => hasTls || plainUrls.length > 0).map(protectionOf));
  return PROTECTIONS.find((protection) => found.has(protection));
}

/** Thousands of standbys may have been started with one command. */
function withFewStandbys(problems: readonly Problem[]): Problem[] {
  const ofStandbys = problems.filter(({ memberId }) => memberId === 0);
  const few = [...new Set(ofStandbys.map(({ code }) => code))].flatMap((code) => {
    const all = ofStandbys.filter((problem) => problem.code === code);
    const [next, ...rest] = all.slice(MAX_NAMED_STANDBYS);
    if (next === undefined || rest.length === 0) return all;
    const text = `${rest.length + 1} more standbys have the problem ${code}`;
    return [...all.slice(0, MAX_NAMED_STANDBYS), { ...next, machine: '', registration: '', text }];
  });
  return [...problems.filter(({ memberId }) => memberId !== 0), ...few];
}

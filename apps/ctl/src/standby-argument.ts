// The standby that an argument names as the successor of a voter.
import type { Client } from '@understudy/client';
import { commandLine } from '@understudy/membership/internal';
import type { StandbyEntry } from '@understudy/protocol';
import { badArgs, CtlError, ExitCode } from './exit-code.js';

export async function standbysNamed(client: Client, word: string): Promise<StandbyEntry[]> {
  const { standbys } = await client.ladder.standbyList();
  return standbys.filter(({ name, registration }) => name === word || registration === word);
}

/** The advice for a command that takes a member out, and was given a standby. */
export function retireStandby(word: string): string {
  return `just stop it, and then run "${commandLine(['standby', 'remove', word])}"`;
}

/**
 * Undefined for a learner: it is a member already, and the leader chooses among those.
 * @throws CtlError unless exactly one standby has this name, and could vote
 */
export async function successorNamed(client: Client, word: string): Promise<StandbyEntry | undefined> {
  const quoted = JSON.stringify(word);
  const named = await standbysNamed(client, word);
  const [standby] = named;
  if (standby === undefined) {
    const { members } = await client.cluster.memberList();
    if (members.some(({ name, isLearner }) => isLearner && name === word)) return undefined;
    const known = (await client.ladder.status()).members.find(({ name }) => name === word);
    if (known !== undefined)
      throw badArgs(`${quoted} is a ${known.role} already; "ctl status" shows what happens next`);
    throw badArgs(`no standby is named ${quoted}; for a new machine, give its --peer-urls`);
  }
  if (named.length > 1) {
    const registrations = named.map(({ registration }) => registration).join(', ');
    throw badArgs(`${named.length} standbys are named ${quoted}; give the registration: ${registrations}`);
  }
  const obstacle = whyNoVote(standby);
  if (obstacle !== undefined) throw new CtlError(ExitCode.error, `standby ${quoted} cannot vote: ${obstacle}`);
  return standby;
}

/** Any machine may report any name, so naming one must not approve it. */
function whyNoVote({ standbyOnly, untrusted, verdict }: StandbyEntry): string | undefined {
  if (standbyOnly) return 'it runs with --role=standby-only';
  const blocking = verdict?.reasons.find(({ effect }) => effect === 'blocks');
  return untrusted ?? (blocking && `${blocking.text}. ${blocking.remedy}`.trim());
}

// The member that an argument means: by its id in hexadecimal, or by its name.
import { type Client, ClientError } from '@understudy/client';
import { LadderService, type Member } from '@understudy/protocol';
import { parseHexId } from '@understudy/protocol/internal';
import { badArgs } from './exit-code.js';
import { hexId } from './output/byte-text.js';
import { standbysNamed } from './standby-argument.js';

/** The one argument of a command that takes a member. */
export function memberWord(words: readonly string[]): string {
  const [word] = words;
  if (word === undefined || word === '' || words.length > 1) throw badArgs('member ID is not provided');
  return word;
}

/**
 * An id counts before a name. An id that no member has is returned, for the server to refuse in etcd's words.
 * `standbyAdvice` ends the message if the name is that of a standby.
 * @throws CtlError if no member has this name, or several have
 */
export async function memberIdOf(
  client: Client,
  word: string,
  standbyAdvice = 'see "ctl standby list"',
): Promise<number> {
  const id = parseHexId(word);
  // As this tool prints it: scripts need no further call.
  if (id !== undefined && word.length === 16) return id;
  const { members: listed } = await client.cluster.memberList();
  if (id !== undefined && listed.some((member) => member.id === id)) return id;
  const members = await withProvisionalNames(client, listed);
  const named = members.filter(({ name }) => name === word);
  if (named.length > 1) {
    throw badArgs(
      `${named.length} members are named ${JSON.stringify(word)}; give the id: ${named.map(idAndUrl).join(', ')}`,
    );
  }
  const found = named[0]?.id ?? id;
  if (found !== undefined) return found;
  // This only improves the message. The call fails at etcd, and without a leader.
  const standbys = await standbysNamed(client, word).catch(() => []);
  if (standbys.length === 0) throw badArgs(unknownName(word, members));
  throw badArgs(`${JSON.stringify(word)} is a standby, not a member; ${standbyAdvice}`);
}

/** etcd's list has no name for a member that has not started. The leader knows the one that it was added under. */
export async function withProvisionalNames(client: Client, members: readonly Member[]): Promise<readonly Member[]> {
  if (members.every(({ name }) => name !== '')) return members;
  const status = await client.call(LadderService.methods.clusterStatus, {}).catch(ignoreUnimplemented);
  const names = new Map(status?.members.map(({ id, name }) => [id, name]));
  return members.map((member) => ({ ...member, name: names.get(member.id) ?? member.name }));
}

/** For a call that a server with only etcd's methods lacks. */
export function ignoreUnimplemented(error: unknown): undefined {
  if (!(error instanceof ClientError) || error.code !== 'UNIMPLEMENTED') throw error;
}

export function idAndUrl({ id, peerUrls }: Member): string {
  return `${hexId(id)} at ${peerUrls[0]}`;
}

function unknownName(word: string, members: readonly Member[]): string {
  const names = members.map(({ name }) => name).filter((name) => name !== '');
  const unnamed = members.filter(({ name }) => name === '').map(idAndUrl);
  const text = `no member has the name or id ${JSON.stringify(word)}; there are ${names.sort().join(', ')}`;
  return unnamed.length === 0 ? text : `${text}, and without a name until the first start: ${unnamed.join(', ')}`;
}

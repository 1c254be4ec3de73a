// What an operator should know about a machine that `member add` or `member replace` brings in.
import type { Client } from '@understudy/client';
import { LadderService, type MemberAddResponse } from '@understudy/protocol';
import { idAndUrl, ignoreUnimplemented, withProvisionalNames } from './member-argument.js';
import { addressProblems, hostOf, portOf } from './member-urls.js';
import type { Newcomer } from './output/join-environment.js';

/** To be called before the change. A standby at one of `peerUrls` is the newcomer itself. */
export async function nameNotes(client: Client, name: string, peerUrls: readonly string[]): Promise<string[]> {
  const [members, registry] = await Promise.all([
    client.cluster.memberList().then((list) => withProvisionalNames(client, list.members)),
    client.ladder.standbyList().catch(ignoreUnimplemented),
  ]);
  const isOwn = (url: string): boolean =>
    peerUrls.some((own) => hostOf(own) === hostOf(url) && portOf(own) === portOf(url));
  const [holder] = [
    ...members.filter((member) => member.name === name).map((member) => `member ${idAndUrl(member)}`),
    ...(registry?.standbys ?? [])
      .filter((standby) => standby.name === name && !standby.peerUrls.some(isOwn))
      .map((standby) => `the standby at ${standby.peerUrls[0]}`),
  ];
  if (holder === undefined) return [];
  return [
    `the name ${JSON.stringify(name)} is already taken by ${holder}; while two members share it, commands need their ids`,
  ];
}

/** Never rejects, since the member has been added. */
export async function sizeNotes(client: Client, { member }: MemberAddResponse): Promise<string[]> {
  if (member?.isLearner !== true) return [];
  const status = await client.call(LadderService.methods.clusterStatus, {}).catch(() => undefined);
  return (status?.problems?.items ?? [])
    .filter(({ code, memberId }) => code === 'waits-for-size' && memberId === member.id)
    .map(({ text, remedy }) => `${text}. ${remedy}`);
}

/** What the printed environment cannot provide. */
export function startNotes(newcomer: Newcomer, answer: MemberAddResponse): string[] {
  const urls = (kind: 'peerUrls' | 'clientUrls'): string[] => answer.members.flatMap((member) => member[kind]);
  const hasTls = (list: readonly string[]): boolean => list.some((url) => url.startsWith('https:'));
  const files = [
    ...(hasTls(urls('peerUrls')) ? ['--peer-cert-file, --peer-key-file, --peer-trusted-ca-file'] : []),
    ...(hasTls([...urls('clientUrls'), ...(newcomer.clientUrls ?? [])]) ? ['--cert-file, --key-file'] : []),
  ];
  const tls = `the cluster uses TLS, so ${newcomer.name} also needs the flags for it, as the others have them: ${files.join(', ')}`;
  return [...addressProblems(answer.members), ...(files.length > 0 && newcomer.clusterDir === undefined ? [tls] : [])];
}

/** A member whose client port shows this machine no identity must confirm on its peer port that it has the address now. */
import { type Dial, type Identity, identityIn, survey } from '@understudy/cluster/internal/peers';
import type { ClusterReport, MemberView } from '@understudy/cluster/internal/tables';
import { membersAt } from './member-identity.js';

export async function askPeerPort(target: URL, own: ClusterReport | null, dial: Dial): Promise<Identity | null> {
  const ask = async (expected: MemberView, url: string): Promise<Identity> => {
    const [answer] = await survey([url], dial);
    if (answer?.kind !== 'member') throw new Error(`no member answers at ${url}`);
    const memberId = answer.machine?.memberId ?? expected.id;
    const self = membersAt(answer.report, target).find(({ id }) => id === memberId);
    if (self === undefined) throw new Error(`the member at ${url} does not have ${target.origin}`);
    return identityIn(answer.report, self);
  };
  const listed = own === null ? [] : membersAt(own, target);
  return Promise.any(listed.flatMap((member) => member.peerUrls.map((url) => ask(member, url)))).catch(() => null);
}

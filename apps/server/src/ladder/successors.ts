/** Who took the vote of whom. Every member follows this in memory, so that a new leader knows of earlier failovers. */
import type { Member } from '../member/member.js';

/** A live map from each learner that lost its vote in a swap to the member that got it. */
export function followSuccessors({ node }: Pick<Member, 'node'>): ReadonlyMap<number, number> {
  const successors = new Map<number, number>();
  node.on('conf-change', ({ confState: { voters, votersOutgoing, learners, learnersNext } }) => {
    for (const id of successors.keys()) if (!learners.includes(id)) successors.delete(id);
    const [demoted] = learnersNext;
    const promoted = voters.find((id) => !votersOutgoing.includes(id));
    if (demoted !== undefined && promoted !== undefined) successors.set(demoted, promoted);
  });
  return successors;
}

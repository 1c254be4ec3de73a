/** What the operator has asked for, recorded outside the cluster. The automation must not undo it. */
import type { ClusterView } from '@understudy/membership';

interface Dismissal {
  readonly id: number;
  /** A named machine is to replace the member. If that one goes first, the command is void. */
  readonly hasSuccessor: boolean;
}

export class Intent {
  /** The members that the operator has demoted, or whose drain was cancelled. */
  readonly kept = new Set<number>();
  /** The machines that were removed, drained or replaced, by peer URL. They stay out until they are added again. */
  readonly dismissed = new Map<string, Dismissal>();

  dropVoidReplacements({ members }: ClusterView): void {
    for (const [url, { id, hasSuccessor }] of this.dismissed) {
      const stays = members.some((member) => member.id === id && !member.draining);
      if (hasSuccessor && stays && !members.some(({ replaces }) => replaces === id)) this.dismissed.delete(url);
    }
  }
}

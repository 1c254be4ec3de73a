/** Has a machine and each voter dial each other, once. */
import type { Inspection, MemberView } from '@understudy/membership';
import type { InspectResponse } from '@understudy/protocol';
import { type Ask, idOf, type Machine } from './questions.js';

export interface ProbedLinks extends Pick<Inspection, 'links'> {
  /** Every dial was made, and succeeded. */
  readonly isClean: boolean;
}

const MAX_FAILURE_LENGTH = 200;

/** `voters` are the other voters that answer. Never rejects. */
export async function probeLinks(machine: Machine, voters: readonly MemberView[], ask: Ask): Promise<ProbedLinks> {
  const id = idOf(machine);
  const [own, others] = await Promise.all([
    ask(machine, voters.map(idOf)),
    Promise.all(voters.map((voter) => ask(voter, [id]))),
  ]);
  const links = voters.flatMap((voter, place) => {
    const answer = others[place] ?? null;
    // The voter may just have stopped, and then a failed dial says nothing about the machine.
    if (answer === null) return [];
    const voterId = voter.id;
    return [
      ...outcomeOf(answer, id).map((failure) => ({ voterId, direction: 'inbound' as const, failure })),
      ...outcomeOf(own, voterId).map((failure) => ({ voterId, direction: 'outbound' as const, failure })),
    ];
  });
  return { links, isClean: links.length >= 2 * voters.length && links.every(({ failure }) => failure === '') };
}

/** Empty if there was no such dial. */
function outcomeOf(answer: InspectResponse | null, id: number): string[] {
  const dial = answer?.dials.find((one) => one.id === id);
  return dial === undefined ? [] : [dial.failure.slice(0, MAX_FAILURE_LENGTH)];
}

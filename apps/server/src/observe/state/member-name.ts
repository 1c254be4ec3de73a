/** Names of members, for people. */
import { formatId, type ReplicatedState } from '@understudy/state-machine';

interface Named {
  readonly id: number;
  readonly name: string;
}

/** A member has no name until it has caught up. If it was a standby, the event of its activation has that name. */
export function memberName({ ladder, members }: ReplicatedState, { id, name }: Named): string {
  const registration = members.get(id)?.registration ?? '';
  if (name !== '' || registration === '') return name;
  const activation = new RegExp(`standby (.+?) \\(${registration}\\)`);
  const event = ladder.events.after(0).findLast(({ type, text }) => type === 'activate' && activation.test(text));
  return activation.exec(event?.text ?? '')?.[1] ?? '';
}

/** Its name, or else its id. */
export function nameOf({ id, name }: Named): string {
  return name === '' ? `member ${formatId(id)}` : name;
}

export function nameById(state: ReplicatedState, id: number): string {
  return nameOf({ id, name: memberName(state, { id, name: state.members.get(id)?.name ?? '' }) });
}

/** `a`, `a and b`, `a, b and c` */
export function listed(names: readonly string[], last = 'and'): string {
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} ${last} ${names.at(-1)}`;
}

/** For tests that play the peers of one member themselves. */
import { Message, type MessageType } from '../src/index.js';
import type { Member } from './network.js';

export function tell(
  { id, node }: Member,
  type: MessageType,
  fields: Partial<Message> & Pick<Message, 'from'>,
): ReturnType<Member['node']['step']> {
  return node.step(Object.assign(new Message(type, id), fields));
}

/** Does all the work that is due, and returns the messages of this type. */
export function sentBy(member: Member, type: MessageType): Message[] {
  const sent: Message[] = [];
  while (member.node.hasReady()) sent.push(...member.handleReady());
  return sent.filter((message) => message.type === type);
}

export function wait({ node }: Member, ticks: number): void {
  for (let i = 0; i < ticks; i++) node.tick();
}

/** Of the next `count` ticks, those in which it sends this type; 0 stands for what was due before the first. */
export function ticksOf(member: Member, type: MessageType, count: number): number[] {
  const ticks: number[] = [];
  for (let tick = 0; tick <= count; tick++) {
    if (tick > 0) member.node.tick();
    if (sentBy(member, type).length > 0) ticks.push(tick);
  }
  return ticks;
}

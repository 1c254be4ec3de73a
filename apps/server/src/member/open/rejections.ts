/** The rejections that a member has received. Its parts report them from their start, which is before its mode listens. */
import { EventEmitter } from 'node:events';
import type { MemberRejection } from '../../peers/rejection.js';

export class Rejections extends EventEmitter<{ rejection: [MemberRejection] }> {
  readonly heard = new Set<MemberRejection>();

  readonly report = (why: MemberRejection): void => {
    this.heard.add(why);
    this.emit('rejection', why);
  };
}

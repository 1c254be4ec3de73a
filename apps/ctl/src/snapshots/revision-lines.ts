// What the commands that restore or recover print about the revision.
import type { RestoredMember } from '@understudy/data-dir';
import type { Inspection } from '@understudy/data-dir/internal';
import { type RevisionRaise, recoveredRevision, revisionFloor } from '@understudy/mvcc';
import { type Io, lineWriter } from '../io.js';

const COMPACTED = 'marked as compacted, so that clients read again';

export function printRestoredRevision(io: Io, restored: RestoredMember, raise: RevisionRaise): void {
  const line = lineWriter(io.stdout);
  if (raise.bumpRevision === 0) {
    line('The revision and the history are kept: restart all clients that have seen a later revision');
  } else if (restored.isRaisePending) {
    line(`The revision will be raised by the first leader and ${COMPACTED}`);
    warnAboveFloor(io, recoveredRevision(restored.revision, raise, Date.now()));
  } else {
    line(`The revision is raised to ${restored.revision} and ${COMPACTED}`);
    warnAboveFloor(io, restored.revision);
  }
}

/** The new revision depends on the time of the recovery, so it is not known yet. Throws RangeError. */
export function printPlannedRevision(io: Io, { survivor, isMigrating }: Inspection, raise: RevisionRaise): void {
  const line = lineWriter(io.stdout);
  if (isMigrating || raise.bumpRevision === 0) {
    line(`revision: stays at ${survivor.revision}`);
    return;
  }
  const raised = recoveredRevision(survivor.revision, raise, Date.now());
  line(`revision: will be raised and ${COMPACTED}`);
  warnAboveFloor(io, raised);
}

function warnAboveFloor(io: Io, revision: number): void {
  if (revision <= revisionFloor(Date.now())) return;
  lineWriter(io.stderr)(
    'Warning: the new revision is above the floor from the clock, so a later restore of older data needs a --bump-revision that exceeds it. If you gave no large number, check the clock of this machine',
  );
}

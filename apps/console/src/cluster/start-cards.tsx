// How to start each member that an operator has added, for as long as it has not run.
import type { ClusterState, LadderMember } from '@understudy/protocol';
import { client } from '../session/session.js';
import { hexId } from '../ui/format.js';
import { Card } from '../ui/layout.js';
import { Loaded } from '../ui/states.js';
import { useLoad } from '../ui/use-load.js';
import { folderCommand, joinCommand } from './start-command.js';

export function StartCards({ state: { status, confirmed } }: { readonly state: ClusterState }) {
  const members = (confirmed && status?.members) || [];
  return members
    .filter(({ started, answers, origin }) => !started && !answers && origin === 'operator')
    .map((member) => <StartCard key={member.id} member={member} members={members} />);
}

function StartCard({ member, members }: { readonly member: LadderMember; readonly members: readonly LadderMember[] }) {
  const load = useLoad((signal) => client().ladder.policy({ signal }), []);
  // The status does not say whether the machines run from a folder, only that they cannot without TLS.
  const hasTls = member.peerUrls.some((url) => url.startsWith('https:'));
  return (
    <Card title={`Start ${member.name || hexId(member.id)}`}>
      {hasTls && (
        <>
          <p>
            If the cluster runs from a folder, copy that to the machine as <code>cluster</code>, and run:
          </p>
          <pre class="code command">{folderCommand(member)}</pre>
        </>
      )}
      <Loaded load={load}>
        {({ sharedFlags: { items = [], withheld = [] } = {} }) => (
          <>
            <p>{hasTls ? "Otherwise run this, with the other machines' flags for TLS:" : 'Run this on its machine:'}</p>
            <pre class="code command">{joinCommand(member, members, items)}</pre>
            {withheld.length > 0 && <p>That command also needs the leader's --{withheld.join(', --')}.</p>}
          </>
        )}
      </Loaded>
      <p class="muted">
        For another client port than 2379, add <code>--listen-client-urls</code>. A standby at this address needs no
        command.
      </p>
    </Card>
  );
}

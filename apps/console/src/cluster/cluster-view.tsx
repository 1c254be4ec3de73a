// The first view: the members of the cluster.
import { LadderService } from '@understudy/protocol';
import { client } from '../session/session.js';
import { Card, Page } from '../ui/layout.js';
import { Loaded } from '../ui/states.js';
import { Table } from '../ui/table.js';
import { useLoad } from '../ui/use-load.js';

export function ClusterView() {
  const status = useLoad((signal) => client().call(LadderService.methods.clusterStatus, {}, { signal }), [], 1000);
  return (
    <Page title="Cluster">
      <Card flush>
        <Loaded load={status}>
          {({ members }) => (
            <Table
              label="Members"
              rows={members}
              rowKey={({ id }) => String(id)}
              columns={[
                { title: 'Name', cell: ({ name }) => name },
                { title: 'Role', cell: ({ role, isLeader }) => (isLeader ? 'leader' : role) },
              ]}
            />
          )}
        </Loaded>
      </Card>
    </Page>
  );
}

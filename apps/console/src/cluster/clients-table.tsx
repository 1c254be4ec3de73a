// The connections that load the members most. With authentication enabled, only administrators are sent any.
import type { ClusterState } from '@understudy/protocol';
import { heaviestClients } from '@understudy/protocol/internal';
import { bytes, hexId, short } from '../ui/format.js';
import { Card } from '../ui/layout.js';
import { Table } from '../ui/table.js';

const MAX_CLIENTS = 5;

export function ClientsTable({ state }: { readonly state: ClusterState }) {
  const clients = heaviestClients(state, MAX_CLIENTS);
  if (clients.length === 0) return null;
  return (
    <Card title="Heaviest clients" flush>
      <Table
        label="Heaviest clients"
        rows={clients}
        rowKey={({ member, address }) => `${member.id} ${address}`}
        columns={[
          { title: 'Address', cell: ({ address }) => <strong>{address}</strong> },
          { title: 'User', cell: ({ user }) => user || '–' },
          { title: 'Member', cell: ({ member }) => member.name || hexId(member.id) },
          { title: 'Calls', numeric: true, cell: ({ callsPerSecond }) => `${short(callsPerSecond)}/s` },
          { title: 'Traffic', numeric: true, cell: ({ bytesPerSecond }) => `${bytes(bytesPerSecond)}/s` },
          { title: 'Load', numeric: true, cell: ({ load }) => short(load) },
        ]}
      />
    </Card>
  );
}

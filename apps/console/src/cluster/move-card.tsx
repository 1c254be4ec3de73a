// The move from etcd: its phase, and how far the copy is behind. `ctl migrate` runs it; the page only shows it.
import './move-card.css';
import type { MigrationStatus } from '@understudy/protocol';
import { count, plural } from '../ui/format.js';
import { Badge, Card, Facts } from '../ui/layout.js';
import { Empty } from '../ui/states.js';
import { Prose } from './prose.js';

const PHASES = ['copying', 'following', 'fenced', 'proven', 'open'];

/** The cluster refuses clients until a move has ended. */
export function isUnderWay(status: MigrationStatus | undefined): boolean {
  return status !== undefined && status.phase !== 'open';
}

export function MoveCard({ status }: { readonly status: MigrationStatus | undefined }) {
  if (status === undefined) {
    return (
      <Card title="Migration from etcd">
        <Empty icon="leave" title="No migration">
          <code>ctl migrate</code> copies a running etcd into a new cluster, while etcd serves its clients.
        </Empty>
      </Card>
    );
  }
  const { phase, summary, sourceEndpoints, revision, sourceRevision, driver } = status;
  const closed = isUnderWay(status) && <Badge tone="warn">Clients are refused until it is open</Badge>;
  return (
    <Card title="Migration from etcd" actions={closed}>
      <ol class="phases" aria-label="Phases">
        {PHASES.map((each, at) => (
          <li key={each} data-reached={at <= PHASES.indexOf(phase)} aria-current={each === phase ? 'step' : undefined}>
            {each}
          </li>
        ))}
      </ol>
      <p>
        <Prose text={summary} />
      </p>
      <Facts
        items={[
          ['From', sourceEndpoints.join(' ')],
          ['Revision', count(revision)],
          ['Behind', closed && plural(Math.max(0, sourceRevision - revision), 'revision')],
          ['Run by', closed && (driver || 'nobody')],
        ]}
      />
    </Card>
  );
}

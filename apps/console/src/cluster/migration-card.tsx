// A migration from etcd: its phase, and how far the copy is behind. `ctl migrate` runs it; the page only shows it.
import './migration-card.css';
import type { MigrationStatus } from '@understudy/protocol';
import { count, plural } from '../ui/format.js';
import { Badge, Card, Facts } from '../ui/layout.js';
import { Prose } from './prose.js';

const PHASES = ['copying', 'following', 'fenced', 'proven', 'open'];

export function MigrationCard({ status }: { readonly status: MigrationStatus | undefined }) {
  if (status === undefined || status.phase === 'open') return null;
  const { phase, summary, sourceEndpoints, revision, sourceRevision, driver } = status;
  const closed = <Badge tone="warn">Clients are refused until it is open</Badge>;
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
          ['Behind', plural(Math.max(0, sourceRevision - revision), 'revision')],
          ['Run by', driver || 'nobody'],
        ]}
      />
    </Card>
  );
}

// The first view. What is most urgent is on top: the condition, problems, then the ladder and what happens next.
import './cluster-view.css';
import type { ClusterPicture } from '@understudy/client';
import { picture } from '../session/session.js';
import { hexId } from '../ui/format.js';
import { Page } from '../ui/layout.js';
import { BackupCard } from './backup-card.js';
import { Charts } from './charts.js';
import { ClientsTable } from './clients-table.js';
import { ClusterCommands } from './cluster-commands.js';
import { RecentEvents } from './events.js';
import { LadderStage } from './ladder-stage.js';
import { MembersTable } from './members-table.js';
import { MigrationCard } from './migration-card.js';
import { Problems } from './problems.js';
import { StartCards } from './start-cards.js';
import { Verdict } from './verdict.js';

export function ClusterView() {
  const now = picture();
  const { state } = now;
  return (
    <Page title="Cluster" lead={sourceOf(now)} actions={<ClusterCommands paused={state.status?.paused === true} />}>
      <Verdict picture={now} />
      <StartCards state={state} />
      <Problems state={state} />
      <MigrationCard status={state.migration} />
      <LadderStage state={state} isOld={now.lost !== undefined} aside={<Charts />} below={<RecentEvents />} />
      <MembersTable state={state} />
      <BackupCard state={state} />
      <ClientsTable state={state} />
    </Page>
  );
}

function sourceOf({ state, lost }: ClusterPicture): string {
  const { status, servedBy, confirmed } = state;
  const nameOf = (id = 0): string => status?.members.find((member) => member.id === id)?.name || hexId(id);
  const name = nameOf(servedBy);
  if (lost !== undefined) return `The connection to ${name} is lost`;
  if (!confirmed) return `As far as ${name} knows; no leader confirms it`;
  return `Live from ${name} · leader ${nameOf(status?.leader)} · term ${status?.term}`;
}

// The first view. What is most urgent is on top: the condition, alarms, then the ladder and what happens next.
import './cluster-view.css';
import type { ClusterPicture } from '@understudy/client';
import { picture } from '../session/session.js';
import { hexId } from '../ui/format.js';
import { Page } from '../ui/layout.js';
import { Alarms } from './alarms.js';
import { Charts } from './charts.js';
import { ClusterCommands } from './cluster-commands.js';
import { RecentEvents } from './events.js';
import { LadderStage } from './ladder-stage.js';
import { MembersTable } from './members-table.js';
import { Verdict } from './verdict.js';

export function ClusterView() {
  const now = picture();
  const { state } = now;
  return (
    <Page title="Cluster" lead={sourceOf(now)} actions={<ClusterCommands paused={state.status?.paused === true} />}>
      <Verdict picture={now} />
      <Alarms alarms={state.alarms} />
      <LadderStage
        state={state}
        aside={<Charts />}
        below={
          <>
            <RecentEvents />
            <MembersTable state={state} />
          </>
        }
      />
    </Page>
  );
}

function sourceOf({ state: { status, servedBy, confirmed, alarms }, lost }: ClusterPicture): string {
  const name = status?.members.find(({ id }) => id === servedBy)?.name || hexId(servedBy);
  if (lost !== undefined) return `The connection to ${name} is lost`;
  if (!confirmed) return `As far as ${name} knows; no leader confirms it`;
  return `Live from ${name} · term ${status?.term}${alarms.length === 0 ? ' · no alarms' : ''}`;
}

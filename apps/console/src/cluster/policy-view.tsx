// The settings of the automation. Changes are collected, previewed, and then set together.
import './policy-view.css';
import type { PolicySetting } from '@understudy/protocol';
import { useState } from 'preact/hooks';
import { client, picture } from '../session/session.js';
import { Button } from '../ui/button.js';
import type { Run } from '../ui/dialog.js';
import { plural } from '../ui/format.js';
import { Card, Page } from '../ui/layout.js';
import { Notice } from '../ui/states.js';
import { CommandDialog, whyNoCommand } from './command-dialog.js';

const MEANINGS: Readonly<Record<string, string>> = {
  activeSize: 'How many voters are wanted: 1 to 9, or auto for as many as there are.',
  autoPromote: 'When learners are promoted automatically: some of join, size and failover; all; or none.',
  paused: 'Whether the leader makes no changes by itself.',
  stabilizationTime: 'How long a learner must have been close to the leader before it is promoted.',
  promoteMaxLag: 'How many entries a learner may be behind when it is promoted.',
  maxLearners: 'The maximum number of learners.',
  maxReaders: 'The maximum number of readers.',
  failoverAfter: 'How long a voter may be unreachable before another machine takes its place.',
  removeDelay: 'How long a member may be unreachable before it is removed, if activeSize is set.',
  learnerStall: 'How long a learner may make no progress before it is removed or raises an alarm.',
  maxAutoRemovals: 'How many members the leader removes by itself within removalWindow.',
  removalWindow: 'The time in which automatic removals are counted.',
  standbySyncInterval: 'How often standbys report.',
  warmReserve:
    'When a standby begins to copy for an unreachable voter: at once (true), after failoverAfter (false), or after a third of it (auto).',
  spreadBy: 'What voters are spread over: zone, or none.',
};

export function PolicyView() {
  const { policy, status } = picture().state;
  const [typed, setTyped] = useState<Readonly<Record<string, string>>>({});
  /** The version of the policy that the open preview is about. */
  const [previewed, setPreviewed] = useState<number>();
  const wordOf = ({ name }: PolicySetting): string | undefined => typed[name]?.trim();
  const changed = policy.filter(
    (setting) => ![undefined, setting.isSet ? setting.value : ''].includes(wordOf(setting)),
  );
  const words = Object.fromEntries(changed.map((setting) => [setting.name, wordOf(setting) || 'default']));
  const forbidden = whyNoCommand();
  const submit = (event: Event): void => {
    event.preventDefault();
    setPreviewed(status?.policyVersion ?? 0);
  };
  const run: Run = async ({ signal }) => {
    // A policy that was never changed has version 0, which the server takes for no condition.
    if ((await client().ladder.policy({ signal })).version !== previewed)
      throw new Error('The policy has changed since this preview. Nothing was set: close it, and preview again.');
    await client().ladder.setPolicy(words, { version: previewed, signal });
    setTyped({});
  };
  return (
    <Page title="Policy" lead="Within these limits the leader promotes, replaces and removes members by itself.">
      {forbidden && (
        <Notice tone="plain" title="You cannot change the policy.">
          {forbidden}
        </Notice>
      )}
      <form onSubmit={submit}>
        <Card flush>
          {policy.map((setting) => (
            <Setting
              key={setting.name}
              setting={setting}
              typed={typed[setting.name]}
              onType={(text) => setTyped({ ...typed, [setting.name]: text })}
            />
          ))}
          <div class="row policy-foot">
            <span class="muted">
              {changed.length === 0 ? 'Empty means the default.' : plural(changed.length, 'change')}
            </span>
            {changed.length > 0 && <Button onClick={() => setTyped({})}>Discard</Button>}
            <Button
              type="submit"
              kind="primary"
              forbidden={changed.length === 0 ? 'Change a setting first.' : undefined}
            >
              Preview
            </Button>
          </div>
        </Card>
      </form>
      {previewed !== undefined && changed.length > 0 && (
        <CommandDialog
          command={{ action: actionOf(words), done: 'The policy is set.', preview: { policy: words }, run }}
          onClose={() => setPreviewed(undefined)}
        >
          <p>
            {changed
              .map(
                ({ name, value, defaultValue }) =>
                  `${name} changes from ${value} to ${typed[name]?.trim() || defaultValue}.`,
              )
              .join(' ')}
          </p>
        </CommandDialog>
      )}
    </Page>
  );
}

function actionOf(words: Readonly<Record<string, string>>): string {
  const changes = Object.entries(words).map(([name, word]) => `${name} to ${word}`);
  return changes.length === 1 ? `Set ${changes[0]}` : `Change ${changes.length} settings`;
}

interface SettingProps {
  readonly setting: PolicySetting;
  readonly typed: string | undefined;
  readonly onType: (text: string) => void;
}

function Setting({ setting: { name, value, defaultValue, isSet }, typed, onType }: SettingProps) {
  return (
    <div class="setting">
      <div>
        <label for={`policy-${name}`}>
          <strong>{name}</strong>
        </label>
        <p id={`meaning-${name}`} class="muted">
          {MEANINGS[name]} {isSet && `Default: ${defaultValue}.`}
        </p>
      </div>
      <input
        id={`policy-${name}`}
        class="mono"
        aria-describedby={`meaning-${name}`}
        autocomplete="off"
        placeholder={defaultValue}
        value={typed ?? (isSet ? value : '')}
        onInput={(event) => onType(event.currentTarget.value)}
      />
    </div>
  );
}

// The settings of the automation. Changes are collected, previewed, and then set together.
import './policy-view.css';
import { signal } from '@preact/signals';
import type { PolicySetting } from '@understudy/protocol';
import { useState } from 'preact/hooks';
import { client, picture, userName } from '../session/session.js';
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

/** It outlasts a change of view, but not one of the user. */
const draft = signal<Readonly<Record<string, string>>>({});
const discard = (): void => {
  draft.value = {};
};
userName.subscribe(discard);

export function PolicyView() {
  const { policy, status } = picture().state;
  const typed = draft.value;
  /** The version of the policy that the open preview is about. */
  const [previewed, setPreviewed] = useState<number>();
  // An unchanged value counts too: setting activeSize again lets the leader remove voters that were promoted beyond it.
  const changed = policy.filter(({ name }) => name in typed);
  const words = Object.fromEntries(changed.map(({ name }) => [name, typed[name]?.trim() || 'default']));
  const forbidden = whyNoCommand();
  const submit = (event: Event): void => {
    event.preventDefault();
    setPreviewed(status?.policyVersion ?? 0);
  };
  const run: Run = async (options) => {
    // A policy that was never changed has version 0, which the server takes for no condition.
    if ((await client().ladder.policy(options)).version !== previewed)
      throw new Error('The policy has changed since this preview. Nothing was set: close it, and preview again.');
    await client().ladder.setPolicy(words, { version: previewed, ...options });
    discard();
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
              onType={(text) => (draft.value = { ...typed, [setting.name]: text })}
            />
          ))}
          <div class="row policy-foot">
            <span class="muted">
              {changed.length === 0 ? 'Empty means the default.' : plural(changed.length, 'change')}
            </span>
            {changed.length > 0 && <Button onClick={discard}>Discard</Button>}
            <Button
              type="submit"
              kind="primary"
              forbidden={changed.length === 0 ? 'Change a setting first, or type its value again.' : undefined}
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
                  `${name} is ${value}, and will be ${typed[name]?.trim() || defaultValue}.`,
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

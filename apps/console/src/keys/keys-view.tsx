/** The view of keys: the list on one side, and on the other the open key, or the changes as they happen. */
import { useMemo, useState } from 'preact/hooks';
import { go, href } from '../session/route.js';
import { authRevision, hasQuorum, isLive, permissions } from '../session/session.js';
import { Button } from '../ui/button.js';
import { Choice } from '../ui/fields.js';
import { Page } from '../ui/layout.js';
import { Loading, Notice } from '../ui/states.js';
import { keyAccess, needsQuorum } from './access.js';
import { unescapeBytes } from './byte-escapes.js';
import { KeyDetail } from './detail.js';
import { Editor } from './editor.js';
import { KeyList } from './list.js';
import { LiveChanges } from './live.js';
import { currentPlace, type Place } from './place.js';
import { type KeyPermissions, spanOfPrefix, within } from './spans.js';
import { useChanges } from './use-changes.js';
import './keys.css';

const LAYOUTS = [
  ['folders', 'Folders'],
  ['flat', 'Flat'],
] as const;

export function KeysView() {
  const place = currentPlace();
  const access = keyAccess.value;
  const [creating, setCreating] = useState(false);
  const forbidden = access?.write.length === 0 ? 'None of your roles may write a key.' : needsQuorum.value;
  const create = (
    <Button kind="primary" icon="plus" forbidden={forbidden} onClick={() => setCreating(true)}>
      New key
    </Button>
  );
  return (
    <Page title="Keys" actions={create}>
      <Toolbar place={place} />
      {!isLive.value && <PossiblyStale />}
      {access === undefined ? (
        <Loading />
      ) : (
        <Browser key={`${place.flat} ${place.prefix}`} place={place} access={access} />
      )}
      {creating && (
        <Editor
          subject={place.prefix ?? ''}
          onSaved={(key) => go('keys', { ...place, key, at: undefined })}
          onClose={() => setCreating(false)}
        />
      )}
    </Page>
  );
}

function PossiblyStale() {
  const isLateLogin = authRevision.value !== 0 && permissions.value === undefined;
  return (
    <Notice tone="warn" title="Possibly stale">
      <p>
        {hasQuorum.value
          ? 'These keys were read before the connection was lost.'
          : "Without a quorum, keys are read from one member's copy, which may lack the latest writes."}
        {isLateLogin && ' A password gives access to keys only once a quorum has confirmed the login.'}
      </p>
    </Notice>
  );
}

function Browser({ place, access }: { readonly place: Place; readonly access: KeyPermissions }) {
  const changes = useChanges(
    useMemo(() => within(access.read, spanOfPrefix(unescapeBytes(place.prefix ?? ''))), [access, place.prefix]),
  );
  return (
    <div class="keys">
      {place.key !== undefined && (
        <KeyDetail key={`${place.at} ${place.key}`} name={place.key} place={place} access={access} />
      )}
      <KeyList place={place} access={access} changes={changes} />
      <LiveChanges changes={changes} place={place} />
    </div>
  );
}

function Toolbar({ place: { prefix = '', flat, key } }: { readonly place: Place }) {
  const steps = prefix.match(/[^/]*\/|[^/]+$/g) ?? [];
  const search = (event: SubmitEvent): void => {
    event.preventDefault();
    const typed = new FormData(event.currentTarget as HTMLFormElement).get('prefix');
    go('keys', { prefix: String(typed) || undefined, flat });
  };
  return (
    <div class="key-tools">
      <nav class="crumbs" aria-label="Folders">
        <a href={href('keys', { flat })}>All keys</a>
        {steps.map((step, at) => (
          <a key={at} class="mono" href={href('keys', { prefix: steps.slice(0, at + 1).join(''), flat })}>
            {step}
          </a>
        ))}
      </nav>
      <form class="key-search" onSubmit={search}>
        <input
          key={prefix}
          name="prefix"
          class="mono"
          aria-label="Prefix"
          placeholder="Prefix"
          defaultValue={prefix}
          spellcheck={false}
        />
        <Button type="submit" icon="search" label="List the keys with this prefix" />
      </form>
      <Choice
        label="Layout"
        value={flat === undefined ? 'folders' : 'flat'}
        options={LAYOUTS}
        onChange={(layout) =>
          go('keys', { prefix: prefix || undefined, key, flat: layout === 'flat' ? '1' : undefined })
        }
      />
    </div>
  );
}

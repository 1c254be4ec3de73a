/** The view of keys: the list on one side, and on the other the open key, or the changes as they happen. */
import { useMemo, useState } from 'preact/hooks';
import { go, href } from '../session/route.js';
import { authRevision, hasQuorum, isLive, permissions } from '../session/session.js';
import { Button } from '../ui/button.js';
import { Choice } from '../ui/fields.js';
import { Page } from '../ui/layout.js';
import { Loading, Notice } from '../ui/states.js';
import { keyAccess, NEEDS_READ, needsQuorum } from './access.js';
import { unescapeBytes } from './byte-escapes.js';
import { KeyDetail } from './detail.js';
import { Editor } from './editor.js';
import { KeyList } from './list.js';
import { LiveChanges } from './live.js';
import { currentPlace, type Place } from './place.js';
import { PrefixSearch } from './prefix-search.js';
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
  const forbidden = (access && whyNoNewKey(access)) ?? needsQuorum.value;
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

function whyNoNewKey({ read, write }: KeyPermissions): string | undefined {
  if (write.length === 0) return 'None of your roles may write a key.';
  return write.some((span) => within(read, span).length > 0) ? undefined : NEEDS_READ;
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
  const spans = useMemo(
    () => within(access.read, spanOfPrefix(unescapeBytes(place.prefix ?? ''))),
    [access, place.prefix],
  );
  const changes = useChanges(spans);
  return (
    <div class="keys">
      {place.key !== undefined && (
        <KeyDetail key={`${place.at} ${place.key}`} name={place.key} place={place} access={access} />
      )}
      <KeyList place={place} access={access} changes={changes} />
      {spans.length > 0 && <LiveChanges changes={changes} place={place} />}
    </div>
  );
}

function Toolbar({ place: { prefix = '', flat, key } }: { readonly place: Place }) {
  const steps = prefix.match(/[^/]*\/|[^/]+$/g) ?? [];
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
      <PrefixSearch of="keys" prefix={prefix} onSearch={(typed) => go('keys', { prefix: typed, flat })} />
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

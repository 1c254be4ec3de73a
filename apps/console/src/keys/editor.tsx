/** Creates or changes a key. It is saved only if nobody else has changed it since the user saw it. */
import { compare, type KeyValue, op } from '@understudy/client';
import { useMemo, useState } from 'preact/hooks';
import { client } from '../session/session.js';
import { Confirm, type Run } from '../ui/dialog.js';
import { Choice, Field } from '../ui/fields.js';
import { Notice } from '../ui/states.js';
import { keyAccess, whyNotPermitted } from './access.js';
import { escapeBytes, hasEscapes, unescapeBytes } from './byte-escapes.js';
import { Difference } from './difference.js';
import { bytesOf, draftOf, validBytesOf } from './draft.js';
import { DraftFields } from './draft-fields.js';
import { useEditRescue } from './interrupted-edit.js';
import { jsonErrorOf, looksLikeJson } from './json-check.js';
import { LeaseEffect } from './lease-effect.js';
import { compareKeys, spanOfKey } from './spans.js';

const EMPTY = new Uint8Array(0);
const NAME_NOTATIONS = [
  ['text', 'As typed'],
  ['escaped', '\\xNN is one byte'],
] as const;

interface Props {
  /** What is edited; or the beginning of a new key, escaped. */
  readonly subject: KeyValue | string;
  readonly onSaved?: (key: string) => void;
  readonly onClose: () => void;
}

interface Name {
  readonly text: string;
  readonly notation: 'text' | 'escaped';
}

/** What a save under this name found in place of what it expected. */
interface Conflict {
  readonly name: Name;
  readonly kv: KeyValue | undefined;
  /** The button that overwrites has found it, so a double click would overwrite a change that nobody has seen. */
  readonly needsReview: boolean;
}

export function Editor({ subject, onSaved, onClose }: Props) {
  const [first] = useState(typeof subject === 'string' ? undefined : subject);
  const [name, setName] = useState(() => nameOf(subject));
  const initial = first?.value ?? EMPTY;
  const [draft, setDraft] = useState(() => draftOf(initial));
  const edited = useMemo(() => validBytesOf(draft), [draft]);
  const unsaved = edited === undefined || compareKeys(edited, initial) !== 0;
  const close = useEditRescue(unsaved && 'text' in draft ? { name: name.text, text: draft.text } : undefined, onClose);
  const [refused, setRefused] = useState<Conflict>();
  const conflict = refused?.name === name ? refused : undefined;
  const key = name.notation === 'text' ? new TextEncoder().encode(name.text) : unescapeBytes(name.text);
  const denial = key.length > 0 ? keyAccess.value && whyNotPermitted(keyAccess.value, spanOfKey(key)) : undefined;

  const saveOver =
    (expected: KeyValue | undefined, isOverride: boolean): Run =>
    async (options) => {
      if (key.length === 0) throw new Error('The key is empty.');
      const [value, lease] = [bytesOf(draft), expected?.lease ?? 0n];
      const { succeeded, responses } = await client().txn(
        {
          compare: [compare.modRevision(key, '=', expected?.modRevision ?? 0)],
          success: [op.put(key, value, { lease })],
          failure: [op.get(key)],
        },
        options,
      );
      const [found] = responses;
      const kv = found?.type === 'range' ? found.result.kvs[0] : undefined;
      // An earlier attempt may have taken effect although no answer came.
      const isStored = kv?.lease === lease && compareKeys(kv.value, value) === 0;
      if (succeeded || isStored) return onSaved?.(escapeBytes(key));
      setRefused({ name, kv, needsReview: isOverride });
      throw new Error(`${describeConflict(expected, kv)} Nothing was saved.`);
    };

  const wasJson = useMemo(() => looksLikeJson(initial) && jsonErrorOf(initial) === undefined, [initial]);
  const mustBeJson = wasJson || name.text.endsWith('.json');
  const jsonError = edited && (mustBeJson || looksLikeJson(edited)) ? jsonErrorOf(edited) : undefined;
  const breaksJson = mustBeJson && jsonError !== undefined;
  const overwrite = conflict && {
    action: describeOverwrite(first, conflict.kv) + (breaksJson ? ', with invalid JSON' : ''),
    run: saveOver(conflict.kv, true),
  };
  const override = overwrite ?? (breaksJson ? { action: 'Store invalid JSON', run: saveOver(first, true) } : undefined);
  return (
    <Confirm
      wide
      title={first === undefined ? 'New key' : 'Edit the value'}
      action="Save"
      forbidden={denial ?? (breaksJson ? 'The value is not valid JSON.' : undefined)}
      run={saveOver(first, false)}
      override={conflict?.needsReview ? undefined : override}
      onReview={conflict?.needsReview ? () => setRefused({ ...conflict, needsReview: false }) : undefined}
      unsaved={unsaved}
      done="Saved."
      onClose={close}
    >
      {first === undefined ? <NameFields name={name} onChange={setName} /> : <p class="mono">{name.text}</p>}
      {denial && <Notice tone="warn" title={denial} />}
      <DraftFields draft={draft} onChange={setDraft} />
      {jsonError !== undefined && (
        <Notice tone="warn" title="This is not valid JSON">
          <p>{jsonError}</p>
        </Notice>
      )}
      {conflict?.kv !== undefined && (
        <section class="stack" aria-label="Their change">
          <strong>Their change</strong>
          <Difference before={initial} after={conflict.kv.value} />
        </section>
      )}
      <LeaseEffect former={first} current={conflict === undefined ? first : conflict.kv} />
    </Confirm>
  );
}

function nameOf(subject: KeyValue | string): Name {
  const text = typeof subject === 'string' ? subject : escapeBytes(subject.key);
  return { text, notation: hasEscapes(text) ? 'escaped' : 'text' };
}

function NameFields({ name, onChange }: { readonly name: Name; readonly onChange: (name: Name) => void }) {
  return (
    <>
      <Field label="Key">
        <input
          class="mono"
          value={name.text}
          spellcheck={false}
          onInput={({ currentTarget }) => onChange({ ...name, text: currentTarget.value })}
        />
      </Field>
      {hasEscapes(name.text) && (
        <Choice
          label="Notation of the name"
          value={name.notation}
          options={NAME_NOTATIONS}
          onChange={(notation) => onChange({ ...name, notation })}
        />
      )}
    </>
  );
}

function describeConflict(expected: KeyValue | undefined, found: KeyValue | undefined): string {
  if (found === undefined) return 'The key was deleted meanwhile.';
  return expected === undefined ? 'This key exists already.' : `The key was changed at revision ${found.modRevision}.`;
}

function describeOverwrite(first: KeyValue | undefined, found: KeyValue | undefined): string {
  if (found === undefined) return first?.lease ? 'Create it without a lease' : 'Create it again';
  return first === undefined ? 'Overwrite the existing key' : 'Overwrite their change';
}

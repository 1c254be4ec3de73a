/** Creates or changes a key. It is saved only if nobody else has changed it since the user saw it. */
import { compare, type KeyValue, op } from '@understudy/client';
import { useState } from 'preact/hooks';
import { client } from '../session/session.js';
import { Confirm } from '../ui/dialog.js';
import { Choice, Field } from '../ui/fields.js';
import { bytes } from '../ui/format.js';
import { Failure } from '../ui/states.js';
import { escapeBytes, unescapeBytes } from './byte-escapes.js';
import { Difference } from './difference.js';
import { bytesOf, type Draft, draftOf, type Notation } from './draft.js';

const EMPTY = new Uint8Array(0);
/** More than any server accepts. */
const MAX_FILE_BYTES = 32 * 1024 * 1024;
const NOTATIONS = [
  ['text', 'Text'],
  ['escaped', 'Text with \\xNN'],
  ['hex', 'Hex'],
] as const;

interface Props {
  /** What is edited; or the beginning of a new key, spelt. */
  readonly subject: KeyValue | string;
  readonly onSaved?: (key: string) => void;
  readonly onClose: () => void;
}

export function Editor({ subject, onSaved, onClose }: Props) {
  const [first] = useState(typeof subject === 'string' ? undefined : subject);
  const [name, setName] = useState(typeof subject === 'string' ? subject : escapeBytes(subject.key));
  const [draft, setDraft] = useState(() => draftOf(first?.value ?? EMPTY));
  // What a save found in place of what it expected. The next save expects that.
  const [conflict, setConflict] = useState<{ readonly kv: KeyValue | undefined } | null>(null);

  const save = async (): Promise<void> => {
    const key = unescapeBytes(name);
    if (key.length === 0) throw new Error('The key is empty.');
    const expected = conflict === null ? first : conflict.kv;
    const { succeeded, responses } = await client().txn({
      compare: [compare.modRevision(key, '=', expected?.modRevision ?? 0)],
      success: [op.put(key, bytesOf(draft), { lease: expected?.lease })],
      failure: [op.get(key)],
    });
    if (succeeded) return onSaved?.(escapeBytes(key));
    const [found] = responses;
    const kv = found?.type === 'range' ? found.result.kvs[0] : undefined;
    setConflict({ kv });
    throw new Error(`${describeConflict(expected, kv)} Nothing was saved.`);
  };

  return (
    <Confirm
      wide
      title={first === undefined ? 'New key' : 'Edit the value'}
      action={conflict === null ? 'Save' : conflict.kv === undefined ? 'Create it again' : 'Overwrite their change'}
      danger={conflict !== null}
      run={save}
      done="Saved."
      onClose={onClose}
    >
      {first === undefined ? (
        <Field label="Key" hint="Write \xNN for a byte that is not text.">
          <input
            class="mono"
            value={name}
            spellcheck={false}
            onInput={({ currentTarget }) => {
              setName(currentTarget.value);
              setConflict(null);
            }}
          />
        </Field>
      ) : (
        <p class="mono">{name}</p>
      )}
      <DraftFields draft={draft} onChange={setDraft} />
      {conflict?.kv !== undefined && (
        <section class="stack" aria-label="Their change">
          <strong>Their change</strong>
          <Difference before={first?.value ?? EMPTY} after={conflict.kv.value} />
        </section>
      )}
    </Confirm>
  );
}

function describeConflict(expected: KeyValue | undefined, found: KeyValue | undefined): string {
  if (found === undefined) return 'The key was deleted meanwhile.';
  return expected === undefined ? 'This key exists already.' : `The key was changed at revision ${found.modRevision}.`;
}

function DraftFields({ draft, onChange }: { readonly draft: Draft; readonly onChange: (draft: Draft) => void }) {
  const [error, setError] = useState<unknown>(null);
  const replace = async (make: () => Draft | Promise<Draft>): Promise<void> => {
    try {
      onChange(await make());
      setError(null);
    } catch (failure) {
      setError(failure);
    }
  };
  return (
    <>
      {draft.notation === 'file' ? (
        <p>
          The value has {bytes(draft.bytes.length)}, too much to edit here. Download it, and choose the changed file.
        </p>
      ) : (
        <>
          <Choice
            label="Notation"
            value={draft.notation}
            options={NOTATIONS}
            onChange={(notation: Notation) => replace(() => draftOf(bytesOf(draft), notation))}
          />
          <Field label="Value">
            <textarea
              class="mono"
              rows={7}
              spellcheck={false}
              value={draft.text}
              onInput={({ currentTarget }) => onChange({ notation: draft.notation, text: currentTarget.value })}
            />
          </Field>
        </>
      )}
      <Field label="Or take the value from a file">
        <input
          type="file"
          onChange={({ currentTarget }) => {
            const file = currentTarget.files?.[0];
            if (file !== undefined) void replace(() => draftOfFile(file));
          }}
        />
      </Field>
      {error !== null && <Failure error={error} />}
    </>
  );
}

async function draftOfFile(file: File): Promise<Draft> {
  if (file.size > MAX_FILE_BYTES) throw new Error(`The file has ${bytes(file.size)}, which is too much for a value.`);
  return draftOf(new Uint8Array(await file.arrayBuffer()));
}

/** The fields in which a value is typed, or taken from a file. */
import { useState } from 'preact/hooks';
import { Choice, Field } from '../ui/fields.js';
import { bytes } from '../ui/format.js';
import { Failure } from '../ui/states.js';
import { bytesOf, type Draft, draftOf, type Notation } from './draft.js';

/** More than any server accepts. */
const MAX_FILE_BYTES = 32 * 1024 * 1024;
const NOTATIONS = [
  ['text', 'Text'],
  ['escaped', 'Text with \\xNN'],
  ['hex', 'Hex'],
] as const;

export function DraftFields({ draft, onChange }: { readonly draft: Draft; readonly onChange: (draft: Draft) => void }) {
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
              class="mono value-editor"
              spellcheck={false}
              value={draft.text}
              onInput={({ currentTarget }) => onChange({ ...draft, text: currentTarget.value })}
            />
          </Field>
          {draft.notation === 'escaped' && (
            <p class="muted">Each \xNN is stored as one byte. Write \x5c for a backslash before an x.</p>
          )}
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

/** A value in the format that the user chooses. A large one is shown part by part, so the page stays responsive. */
import { useMemo, useState } from 'preact/hooks';
import { Button } from '../ui/button.js';
import { Choice } from '../ui/fields.js';
import { bytes } from '../ui/format.js';
import { Badge } from '../ui/layout.js';
import { FORMAT_TITLES, type Format, formatsOf, kubernetesKindOf, shown } from './formats.js';

const PART = 20_000;

export function Value({ value }: { readonly value: Uint8Array }) {
  const [formats, kind] = useMemo(() => [formatsOf(value), kubernetesKindOf(value)] as const, [value]);
  const [chosen, choose] = useState<Format | null>(null);
  const [limit, setLimit] = useState(PART);
  const format = chosen !== null && formats.includes(chosen) ? chosen : formats[0];
  const text = useMemo(() => shown(value, format, limit), [value, format, limit]);
  if (value.length === 0) return <p class="muted">The value is empty.</p>;
  return (
    <div class="stack">
      <div class="row">
        <Choice
          label="Format"
          value={format}
          options={formats.map((each) => [each, FORMAT_TITLES[each]] as const)}
          onChange={choose}
        />
        {kind !== null && <Badge tone="accent">{kind}</Badge>}
        <span class="muted">{bytes(value.length)}</span>
        <Button small kind="quiet" onClick={() => download(value)}>
          Download
        </Button>
      </div>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, also by keyboard */}
      <pre class={`code value ${format}`} tabIndex={0}>
        {text.slice(0, limit)}
      </pre>
      {text.length > limit && (
        <div class="row">
          <span class="muted">This is the beginning of the value.</span>
          <Button small onClick={() => setLimit(limit + 2 * PART)}>
            Show more
          </Button>
        </div>
      )}
    </div>
  );
}

function download(value: Uint8Array): void {
  const url = URL.createObjectURL(new Blob([value.slice()], { type: 'application/octet-stream' }));
  Object.assign(document.createElement('a'), { href: url, download: 'value.bin' }).click();
  setTimeout(() => URL.revokeObjectURL(url), 60_000);
}

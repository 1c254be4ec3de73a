/** A search by the beginning of a name, which is the only one that the store has. */
import type { TargetedSubmitEvent } from 'preact';
import { Button } from '../ui/button.js';

export const PREFIX_HINT = 'A search matches only the beginning of the full name.';

interface Props {
  readonly of: 'keys' | 'locks';
  readonly prefix: string;
  /** Undefined for an empty field. */
  readonly onSearch: (prefix: string | undefined) => void;
}

export function PrefixSearch({ of, prefix, onSearch }: Props) {
  const search = (event: TargetedSubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    onSearch(String(new FormData(event.currentTarget).get('prefix')) || undefined);
  };
  return (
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
      <Button type="submit" icon="search" label={`List the ${of} with this prefix`} />
    </form>
  );
}

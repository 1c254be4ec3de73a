// A sentence of the server. The commands that it quotes are set as code; all of it stays text.

const QUOTED_COMMAND = /"((?:ctl|understudy|understudyctl) [^"]*)"/;
const ID_AFTER_NAME = / \([0-9a-f]{16}\)/g;

/** The ids after names are left out, unless `withIds` is set: the ladder is beside it, and has them. */
export function Prose({ text, withIds }: { readonly text: string; readonly withIds?: boolean | undefined }) {
  const parts = (withIds ? text : text.replace(ID_AFTER_NAME, '')).split(QUOTED_COMMAND);
  return <>{parts.map((part, at) => (at % 2 === 0 ? part : <code key={at}>{part}</code>))}</>;
}

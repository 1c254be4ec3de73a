/** Only a shell expands `~` and variables, and it leaves `~` as it is after `--flag=`. */

/** A variable counts only as a whole folder name, since etcd's help prints one within its default data directory. */
const UNEXPANDED = /^(~|(\$\w+|\$[{(]\w+[})]|%\w+%)(?=$|[/\\]))/;

/** Why the path is refused; null if it is not. A path that exists is taken literally, since it may hold data. */
export function whyUnexpanded(path: string, exists: (path: string) => boolean): string | null {
  const [start] = UNEXPANDED.exec(path) ?? [];
  if (start === undefined || exists(path)) return null;
  return `${JSON.stringify(path)} begins with ${start}, which is not expanded here; write the full path`;
}

/**
 * Messages for people may be reworded, but released tests compare them. This table translates their expectations, so
 * that those tests go on checking behaviour. Codes, fields and etcd's texts never belong here.
 */

/** By package: a released phrase, and today's. */
const REWORDED: Readonly<Record<string, readonly (readonly [string | RegExp, string])[]>> = {
  'packages/client': [['is no option here', 'is not an option here']],
  'packages/embedded': [['cluster.recover() here', 'cluster.recover({ yield: true }) here']],
  'packages/membership': [
    ['has been silent for', 'has been unreachable for'],
    [/(quorum \d), slack/g, '$1, spare voters'],
  ],
};

/** In the messages of every package. */
const COMMAND_NAME = [/(?<![/_])understudyctl(?=[ "])(?! version:)/g, 'ctl'] as const;

/** `path` is that of the released file, from the root of its repository. */
export function withTodaysWording(path: string, source: string): string {
  const phrases = [...(REWORDED[path.split('/', 2).join('/')] ?? []), COMMAND_NAME];
  return phrases.reduce((text, [released, today]) => text.replaceAll(released, today), source);
}

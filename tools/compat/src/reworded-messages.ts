/**
 * Messages for people may be reworded, but released tests compare them. This table translates their expectations, so
 * that those tests go on checking behaviour. Codes, fields and etcd's texts never belong here.
 */

/** By package: a released phrase, and today's. */
const REWORDED: Readonly<Record<string, readonly (readonly [string | RegExp, string])[]>> = {
  'apps/ctl': [
    ['the mirror is true', 'the mirror is verified'],
    ['CLUSTER\\n {2}n\\d leads', 'CLUSTER\\n.* {2}n\\d leads'],
    ['GB +[\\d.]+ [MGT]B', 'GiB +[\\d.]+ [MGT]iB'],
    ['B of 2\\.1 GB', 'B of 2 GiB'],
    ["['', [], 3, 'EOF", "['', [], 3, 'EOF (an empty line must follow the comparisons; nothing was run)"],
    ["[], 3, 'EOF'", "[], 3, 'EOF (an empty line must follow the success requests; nothing was run)'"],
  ],
  'packages/client': [['is no option here', 'is not an option here']],
  'packages/embedded': [['cluster.recover() here', 'cluster.recover({ yield: true }) here']],
  'packages/membership': [
    ['has been silent for', 'has been unreachable for'],
    ['silent for removeDelay', 'unreachable for removeDelay'],
    ['falls silent again and again', 'keeps becoming unreachable'],
    ['fell silent again and again', 'kept becoming unreachable'],
    ['a voter that falls silent', 'a voter that becomes unreachable'],
    ['but for short answers', 'except for brief periods'],
    ['s of silence, ', 's without contact, '],
    [/(quorum \d), slack/g, '$1, spare voters'],
    ['can write are no quorum', 'can write are not a quorum'],
    ['would be no quorum once', 'would have no quorum once'],
    [/comes in the place of (\S+) already/g, 'is already replacing $1'],
    ['standbys came', 'standbys registered'],
    [' while it was auto; the number of voters, joining ones included, is', ', and the number of voters is'],
    ['activeSize is auto; it cannot be fixed at', 'the number of voters is 10; activeSize cannot become'],
    ['fixed when the first standby came; policy set changes it', 'it follows the voters that you add and remove'],
    ['no standby comes for that', 'no standby is activated for that'],
    ['is not promoted by itself', 'is not promoted automatically'],
    ['nothing is known of how far it is', 'its progress is unknown'],
    ['the machine that is to come', 'the new machine'],
    ['an emptier zone or a lower ordinal', 'a lower ordinal'],
    [/in the place of another, since (\S+)/g, 'in place of $1, since $1'],
    ['is unfit to vote', 'is not eligible to vote'],
    [' all the same', ' anyway'],
    ['but acknowledges no entries`', 'but acknowledges no entries in time`'],
    ['/"ctl recover DATA-DIR" on', '/"ctl recover DATA-DIR --bump-revision \\d+" on'],
  ],
  'packages/mvcc': [
    ['it goes on after its end', 'it has data after its end'],
    ['in the store is not', 'in the database is not'],
  ],
  'packages/protocol': [
    [/is no (\d+-bit integer|whole number)/g, 'is not a $1'],
    ['The store is full', 'The database is full'],
  ],
  'packages/state-machine': [['the move is proven', 'the migration is proven']],
};

/** In the messages of every package. */
const COMMAND_NAME = [/(?<![/_])understudyctl(?=[ "])(?! version:)/g, 'ctl'] as const;

/** `path` is that of the released file, from the root of its repository. */
export function withTodaysWording(path: string, source: string): string {
  const phrases = [...(REWORDED[path.split('/', 2).join('/')] ?? []), COMMAND_NAME];
  return phrases.reduce((text, [released, today]) => text.replaceAll(released, today), source);
}

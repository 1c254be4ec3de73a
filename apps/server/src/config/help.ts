/** The text around the flags in the help, and the short form of it, which has only the common flags. */
import { Help, type HelpConfiguration } from 'commander';
import { FLAGS } from './flags/flag-names.js';

const INDENT = ' '.repeat(6);

export const INTRODUCTION = `Examples:
  understudy                          # a cluster of one, at localhost:2379
  understudy --cluster-dir=cluster    # a production machine; see "ctl init"
  understudy --cluster-dir=cluster --drill    # a test copy of its backups
  understudy --config-file=n1.yaml    # flags from a file
  understudy --name=n2 --join=http://localhost:2379 \\
    --listen-client-urls=http://localhost:22379 \\
    --listen-peer-urls=http://localhost:22380    # a standby for the first

A replicated key-value store that speaks the etcd v3 API. To manage a running cluster, use ctl.`;

/** Enough for a production cluster with TLS, compaction, metrics and backups. */
const COMMON_FLAGS: ReadonlySet<string> = new Set([
  'name',
  'config-file',
  'data-dir',
  'cluster-dir',
  'listen-client-urls',
  'advertise-client-urls',
  'listen-peer-urls',
  'initial-advertise-peer-urls',
  'listen-metrics-urls',
  'join',
  'bootstrap-expect',
  'zone',
  'quota-backend-bytes',
  'auto-compaction-retention',
  'backup-url',
  'cert-file',
  'key-file',
  'trusted-ca-file',
  'peer-cert-file',
  'peer-key-file',
  'peer-trusted-ca-file',
]);

const SEE_ALL = `These are the most common flags. To see all ${FLAGS.length}, run "understudy help".
A flag can also be set in the environment: --data-dir is UNDERSTUDY_DATA_DIR.`;

/** Shows each flag above its description, wrapped to the terminal. */
export const FULL_HELP: HelpConfiguration = {
  // Commander would append the preset of each boolean flag, which reads like a second default.
  optionDescription: ({ description }) => description,
  // The longest flag leaves no space for a second column.
  formatItem: (term, _termWidth, description, helper) => {
    const wrapped = helper.boxWrap(description, (helper.helpWidth ?? 80) - INDENT.length);
    return `  ${term}\n${wrapped.replace(/^/gm, INDENT)}`;
  },
};

/** In a pipe, the other flags follow the common ones, since people and scripts search there for any flag. */
export const SHORT_HELP: HelpConfiguration = {
  ...FULL_HELP,
  formatHelp: (command, helper) => {
    const all = helper.visibleOptions(command);
    // The other flags are hidden only here, since commander suggests only visible ones for a misspelling.
    helper.visibleOptions = () => all.filter((option) => COMMON_FLAGS.has(option.name()));
    const common = `${Help.prototype.formatHelp.call(helper, command, helper)}\n${SEE_ALL}\n`;
    if (process.stdout.isTTY) return common;
    const others = all
      .filter((option) => !COMMON_FLAGS.has(option.name()))
      .map(({ flags, description }) => helper.formatItem(flags, 0, description, helper));
    return `${common}\nThe other flags, shown because the output is not a terminal:\n${others.join('\n')}\n`;
  },
};

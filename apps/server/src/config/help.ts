/** The screen of `--help`: examples, then each flag above its description, wrapped to the terminal. */
import type { HelpConfiguration } from 'commander';

const INDENT = ' '.repeat(6);

export const INTRODUCTION = `Examples:
  understudy                          # a cluster of one, at localhost:2379
  understudy --config-file=n1.yaml    # flags from a file
  understudy --name=n2 --join=http://localhost:2379 \\
    --listen-client-urls=http://localhost:22379 \\
    --listen-peer-urls=http://localhost:22380    # a standby for the first

A replicated key-value store that speaks the etcd v3 API. To manage a running cluster, use understudyctl.`;

export const HELP_LAYOUT: HelpConfiguration = {
  // Commander would append the preset of each boolean flag, which reads like a second default.
  optionDescription: ({ description }) => description,
  // The longest flag leaves no space for a second column.
  formatItem: (term, _termWidth, description, helper) => {
    const wrapped = helper.boxWrap(description, (helper.helpWidth ?? 80) - INDENT.length);
    return `  ${term}\n${wrapped.replace(/^/gm, INDENT)}`;
  },
};

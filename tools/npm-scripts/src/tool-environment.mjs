// The environment in which the workspace's tools run.
import { delimiter, join } from 'node:path';
import { ROOT } from './root.mjs';

/** Tools are found in node_modules/.bin, where turbo looks for pnpm too. Telemetry is off. */
export function useWorkspaceTools() {
  const bin = join(ROOT, 'node_modules', '.bin');
  process.env['PATH'] = `${bin}${delimiter}${process.env['PATH'] ?? ''}`;
  process.env['TURBO_TELEMETRY_DISABLED'] = '1';
  process.env['DO_NOT_TRACK'] = '1';
  process.env['npm_config_update_notifier'] = 'false';
}

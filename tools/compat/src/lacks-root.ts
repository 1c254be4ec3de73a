import { reportLack } from '@understudy/testbed';

/** For `skipIf` of tests that make namespaces: true if this process is not root's. That is reported with their name. */
export function lacksRoot(what: string): boolean {
  if (process.getuid?.() === 0) return false;
  reportLack(`${what}; namespaces need root`);
  return true;
}

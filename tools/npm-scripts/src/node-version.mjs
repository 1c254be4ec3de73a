// The Node versions of the workspace and of what it builds.

/** The same as `engines` in each package.json. */
const REQUIRED_MAJOR = 26;

/** The target of esbuild. Built code also loads on Node 22 and 24, so a machine can get it before it gets its new Node. */
export const SYNTAX = 'node22';

/**
 * @param {string} version as in `process.versions.node`
 * @returns {{ ok: true } | { ok: false, text: string }}
 */
export function checkNodeVersion(version) {
  if (Number.parseInt(version, 10) >= REQUIRED_MAJOR) return { ok: true };
  return { ok: false, text: `Understudy needs Node ${REQUIRED_MAJOR} or newer; this is Node ${version}.` };
}

// The Node versions on which the workspace's tools run: the same range as `engines` in the root's package.json.

/**
 * @param {string} version as in `process.versions.node`
 * @returns {{ ok: true } | { ok: false, text: string }}
 */
export function checkNodeVersion(version) {
  const [major, minor] = version.split('.').map(Number);
  if ((major === 20 && minor >= 19) || (major === 22 && minor >= 12) || major >= 24) return { ok: true };
  const text = `Understudy needs Node 20 (from 20.19), 22 (from 22.12), or 24 or newer; this is Node ${version}.`;
  return { ok: false, text };
}

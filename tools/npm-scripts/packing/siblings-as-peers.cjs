// A hook of `pnpm pack`, for tarballs that are installed side by side. pnpm and yarn would fetch a dependency from the
// registry even if its tarball is installed. An optional peer is never fetched, and resolves to that tarball.
function beforePacking(manifest) {
  for (const [name, version] of Object.entries(manifest.dependencies ?? {})) {
    if (!name.startsWith('@understudy/')) continue;
    delete manifest.dependencies[name];
    manifest.peerDependencies = { ...manifest.peerDependencies, [name]: version };
    manifest.peerDependenciesMeta = { ...manifest.peerDependenciesMeta, [name]: { optional: true } };
  }
  return manifest;
}

module.exports = { hooks: { beforePacking } };

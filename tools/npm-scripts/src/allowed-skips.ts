// The tests that may be skipped on Linux, as root, with every program installed. Any other skip fails `.ci/check-skips`.

const ALLOWED: readonly RegExp[] = [
  // The scripts of etcd's Raft library are not part of this repository.
  /^packages\/raft-core\/test\/conformance\.test\.ts > conformance: \w+ > RAFT_CONFORMANCE_DIR is not set$/,
  // Root has every permission. The CI workflow runs this file once more without root.
  /^packages\/store\/test\/level-store\.test\.ts > .*a directory without permission/,
  // These need an older etcd than the 3.7 that comes first in PATH. `.ci/with-old-etcd` runs them.
  /^tools\/conformance\/test\/e2e\/gateway\.test\.ts > .* \[it is for etcd 3\.4\]$/,
  /^apps\/ctl\/test\/e2e\/migrate-interrupted\.long\.test\.ts > .* \[this etcd checks permissions behind the fence\]$/,
];

/** `skip` is one of `FileReport.skips`. */
export function isAllowedSkip(skip: string): boolean {
  return ALLOWED.some((pattern) => pattern.test(skip));
}

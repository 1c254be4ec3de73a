// A changelog entry is the changeset's sentence. All packages have one version, so their dependencies need no entry.
module.exports = {
  getReleaseLine: async ({ summary }) => `- ${summary.replace(/\n(?=.)/g, '\n  ')}`,
  getDependencyReleaseLine: async () => '',
};

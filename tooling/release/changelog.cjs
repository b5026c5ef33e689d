// The lines of a changelog, for Changesets. All packages share one version, so updated dependencies are no news.

/** @param {{ summary: string }} changeset */
exports.getReleaseLine = async ({ summary }) => `- ${summary.trim().replaceAll(/\n(?=.)/g, '\n  ')}`;

exports.getDependencyReleaseLine = async () => '';

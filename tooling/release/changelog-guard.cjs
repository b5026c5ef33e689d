// The changelog module in .changeset/config.json. `changeset version` loads it before it changes a file, so this stops
// every run that `bump` has not started. Such a run would delete the changesets without adding them to the changelog.
if (process.env.LIC_BUMP !== '1')
  throw new Error(
    "Changesets alone can't set the version, so nothing was changed.\n  Hint: run `pnpm changeset version` or `npm run bump` in the repository's root.",
  );

exports.getReleaseLine = async () => '';
exports.getDependencyReleaseLine = async () => '';

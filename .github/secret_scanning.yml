# The samples are data that earlier releases stored, for the upgrade tests. Their keys and tokens protect nothing.
# The scanner also reads the git history, which has them as plain files.
paths-ignore:
  - "labs/e2e/src/released/samples/**"

# The samples are data that earlier releases stored, for the upgrade tests. Their keys and tokens protect nothing.
paths-ignore:
  - "labs/e2e/src/released/samples/**"

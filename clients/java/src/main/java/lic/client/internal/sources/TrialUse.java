package lic.client.internal.sources;

/**
 * What a source leaves for the product's trial (docs/reference/local-licenses.md). The strictest
 * comes last.
 */
enum TrialUse {
  MAY_START,
  IF_BEGUN,
  NEVER
}

/**
 * Calls `make` immediately. If the call is marked as pure, a bundler drops it when nothing uses the value. So the
 * schemas of administrative verbs, which only servers and commands need, are not in a product's bundle.
 */
export const ifUsed = <Value>(make: () => Value): Value => make();

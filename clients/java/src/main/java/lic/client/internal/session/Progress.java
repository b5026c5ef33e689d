package lic.client.internal.session;

/**
 * Signs that servers may yet answer, which give calls more time. Times are monotonic.
 *
 * @param welcomedMs when a leader has last sent its welcome; infinite while one is awaited
 * @param resolvedMs when the resolver has last answered a slow lookup; infinite likewise
 * @param redialledMs when a silent link was last given up; infinitely long ago if every address has
 *     failed since
 */
record Progress(double welcomedMs, double resolvedMs, double redialledMs) {}

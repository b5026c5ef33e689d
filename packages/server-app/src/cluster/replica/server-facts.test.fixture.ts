import type { ServerFacts } from './server-facts.ts';

/** The facts that every server reports. The type leaves out the optional ones, so that it counts as JSON. */
export function usualFacts(state: ServerFacts['state']) {
  return {
    state,
    pid: null,
    version: null,
    lastApplied: 3,
    stateHash: 'aa',
    hashNotes: [],
    clockAlarm: false,
    trouble: null,
    notices: [],
    noticeDetails: [],
    licenseHash: null,
    clients: 0,
    ledgerVersion: 15,
    unlinked: [],
    heard: [],
    paths: [],
    longestPauseMs: 0,
    uptimeMs: 86_400_000,
    listen: [],
  } satisfies ServerFacts;
}

import { timingProfiles } from '@lic/core/internal';
import { notice } from '@lic/protocol';
import { expect, it } from 'vitest';
import { type ElectionFacts, frequentElectionNotices } from './frequent-elections.ts';

const nowMs = Date.parse('2030-01-02T12:00:00Z');
const healthy = { uptimeMs: 86_400_000, longestPauseMs: 0, noticeDetails: [] };

/** `a` has lost control to `b` this many seconds ago. */
function changesAt(secondsAgo: readonly number[], reason = 'failover'): ElectionFacts['changes'] {
  return secondsAgo.map((seconds, at) => {
    const since = new Date(nowMs - seconds * 1_000).toISOString();
    return { term: 100 - at, server: 'b', from: 'a', reason, since };
  });
}

function textOf(facts: Partial<ElectionFacts>): string | undefined {
  const changes = changesAt([10, 40, 70, 100, 130]);
  const servers = new Map(Object.entries({ a: healthy, b: healthy }));
  const usual = { changes, servers, nowMs, timing: timingProfiles.lan, isLogShared: false };
  return frequentElectionNotices({ ...usual, ...facts })[0]?.text;
}

it.each([
  ['five elections', [10, 40, 70, 100, 130], 'There were 5 unplanned elections since 11:57 UTC.'],
  ['a series after an older election', [299, 330, 360, 390, 420, 720], 'There were 5 unplanned elections since 11:53'],
  ['a series that fills the history', Array.from({ length: 20 }, (_, at) => at), 'There were at least 20 unplanned'],
])('reports %s', (_what, secondsAgo, text) => {
  expect(textOf({ changes: changesAt(secondsAgo) })).toContain(text);
});

it.each([
  ['four elections', [10, 40, 70, 100]],
  ['a short burst', [10, 20, 30, 40, 50, 60]],
  ['a series that is over', [300, 330, 360, 390, 420]],
  ['two short series', [10, 40, 70, 400, 430, 460]],
  ['times from a clock that was far ahead', [-9_000, -8_970, -8_940, -8_910, -8_880]],
])('does not report %s', (_what, secondsAgo) => {
  expect(textOf({ changes: changesAt(secondsAgo) })).toBeUndefined();
});

it.each(['failback', 'transfer', 'drain', 'alarm', 'certificate', 'stop', 'handover'])('ignores each %s', (reason) => {
  expect(textOf({ changes: changesAt([10, 40, 70, 100, 130], reason) })).toBeUndefined();
});

const paused = { ...healthy, longestPauseMs: 900 };
it.each([
  [{ a: healthy, b: healthy }, 'network interruptions between the servers'],
  [{ a: { ...healthy, uptimeMs: 5_000 }, b: paused }, 'a keeps crashing or being killed'],
  [{ a: paused, b: healthy }, 'the process on a is stalling, possibly for lack of CPU time or memory'],
  [{ a: healthy, b: paused }, 'the process on b is stalling, possibly for lack of CPU time or memory'],
  [{ a: { ...healthy, noticeDetails: [notice('CONTROL_GIVEN_UP', '')] } }, 'the disk of a is too slow'],
  [{ a: { ...healthy, writeMs: 800 } }, 'the disk of a is too slow'],
  [{ b: healthy }, 'crashes or pauses of a, or network interruptions between the servers'],
])('finds the likely cause %#', (servers, cause) => {
  expect(textOf({ servers: new Map(Object.entries(servers)) })).toContain(`Likely cause: ${cause}. `);
});

it('does not blame the links between servers whose log is shared', () => {
  expect(textOf({ isLogShared: true })).toContain('Likely cause: a slow or unreachable shared log.');
});

import { timingProfiles } from '@lic/core/internal';
import { expect, it } from 'vitest';
import { slowFailoverNotices } from './failover-time.ts';
import { repeatedPauses } from './repeated-pauses.ts';

const pauses = { lengthMs: 900, share: 0.5 };

it.each([
  { writeMs: 500, roundTripMs: 200, ids: [] },
  { writeMs: 700, roundTripMs: 1, ids: [] },
  { writeMs: 1, roundTripMs: 400, ids: [] },
  { writeMs: 1, roundTripMs: 1, pauses, ids: [] },
  { writeMs: 1, roundTripMs: 1, pauses: { lengthMs: 10_000, share: 0.75 }, ids: ['SERVER_PAUSING@b'] },
  { writeMs: 3_900, roundTripMs: 1, ids: ['DISK_SLOW@b'] },
  { writeMs: 1, roundTripMs: 800, ids: ['LINK_SLOW/b@a'] },
  { writeMs: 700, roundTripMs: 400, ids: ['DISK_SLOW@b', 'LINK_SLOW/b@a'] },
  { writeMs: 500, roundTripMs: 1, pauses, ids: ['SERVER_PAUSING@b'] },
])('writes of $writeMs ms and round trips of $roundTripMs ms give $ids', ({ roundTripMs, ids, ...speed }) => {
  const path = { roundTripMs, failures: [], losesLargeMessages: false };
  const notices = slowFailoverNotices({
    timing: timingProfiles.wan,
    servers: [{ name: 'a' }, { name: 'b', ...speed }],
    paths: [
      { from: 'b', to: 'a', ...path },
      { from: 'a', to: 'b', ...path },
    ],
  });
  expect(notices.map(({ id }) => id)).toEqual(ids);
});

it.each([
  [[30_000, 900], undefined],
  [[200, 200, 200, 200], undefined],
  [[1_000, 30_000, 1_000, 1_000], { lengthMs: 1_000, share: 0.1 }],
])('stalls of %j ms count as the pauses %j', (stallsMs, expected) => {
  expect(repeatedPauses({ stallsMs: () => stallsMs })).toEqual(expected);
});

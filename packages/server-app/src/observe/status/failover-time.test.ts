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
  { writeMs: 1, roundTripMs: 900, pauses, ids: ['SERVER_PAUSING@b'] },
  { writeMs: 1, roundTripMs: 2_500, pauses, ids: ['LINK_SLOW/b@a', 'SERVER_PAUSING@b'] },
  { writeMs: 1, roundTripMs: 900, pauses: { lengthMs: 900, share: 0.1 }, ids: ['LINK_SLOW/b@a', 'SERVER_PAUSING@b'] },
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
  { profile: 'lan', timing: timingProfiles.lan, isAdvised: true },
  { profile: 'wan', timing: timingProfiles.wan, isAdvised: false },
  { profile: 'a slower one', timing: { ...timingProfiles.wan, electionTimeoutMaxMs: 8_000 }, isAdvised: false },
])('a slow link with the profile $profile advises wan: $isAdvised', ({ timing, isAdvised }) => {
  const paths = [{ from: 'a', to: 'b', roundTripMs: 800, failures: [], losesLargeMessages: false }];
  const notices = slowFailoverNotices({ timing, servers: [{ name: 'a' }, { name: 'b' }], paths });
  expect(notices.map(({ advice }) => advice.includes('`profile: wan`'))).toEqual([isAdvised]);
});

it.each([
  [[30_000, 900], undefined],
  [[200, 200, 200, 200], undefined],
  [Array<number>(100).fill(200), { lengthMs: 200, share: 0.5 }],
  [[900, 900, 900, ...Array<number>(97).fill(200)], { lengthMs: 900, share: 0.5 }],
  [[1_000, 30_000, 1_000, 1_000], { lengthMs: 1_000, share: 0.1 }],
])('stalls of %j ms count as the pauses %j', (stallsMs, expected) => {
  expect(repeatedPauses({ stallsMs: () => stallsMs })).toEqual(expected);
});

import { expect, it } from 'vitest';
import { msAt, Story } from '../testing/records.ts';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { nameLimits, othersName } from '../tracking/names.ts';
import { directoryReader } from './directory-reader.ts';
import { recordedUsersLimits } from './recorded-users.ts';

it('folds the names of a month beyond the limits, and still finds each of its users', async () => {
  const jobs = nameLimits.usersMax + 10;
  const story = new Story().license(0, { name: 'cad', count: 1 });
  for (let job = 0; job < jobs; job++)
    story.deny(1 + job / 1_500, `job${job}`, 'cad', { code: 'EXCLUDED', project: `build${job}` });
  const pathOf = await temporaryDirectory();
  await story.add(24 * 20, 'opened').write(pathOf);
  const reader = directoryReader(pathOf());
  const query = { nowMs: msAt(24 * 20), detail: 'used', isWhole: true } as const;

  const { folded, denials } = await reader.summary(query);
  expect([folded, denials[0]?.times]).toEqual([['users', 'projects'], jobs]);
  expect(denials[0]?.byUser?.[0]).toEqual({ user: othersName, times: 10 });
  expect((await reader.summary({ ...query, user: `job${jobs - 1}` })).denials).toMatchObject([{ times: 1 }]);

  const { names, isCut } = await reader.users({ fromMs: 0 });
  expect([names.length, isCut]).toEqual([recordedUsersLimits.namesMax, true]);
  expect(await reader.users({ fromMs: 0, words: ['job0'] })).toEqual({ names: ['job0'], isCut: false });
});

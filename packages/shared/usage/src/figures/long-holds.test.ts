import { parsePolicy } from '@lic/core/internal/policy-text';
import { hourMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { directoryReader } from '../node/directory-reader.ts';
import { CapacityReport } from '../queries/capacity-report.ts';
import type { SummaryQuery } from '../queries/usage-reader.ts';
import { createMask } from '../records/mask.ts';
import { Story, timeAt } from '../testing/records.ts';
import { temporaryDirectory } from '../testing/temporary-directory.ts';

const story = new Story()
  .license(0, { name: 'cad', count: 4 })
  .hold([1, 30], 'harmless', 'cad')
  .hold([2, 80], 'bob', 'cad', { kinds: ['borrowed', 'borrowEnded'] })
  .hold([16, 60], 'ann', 'cad')
  .hold([17, 60], 'ann', 'cad')
  .hold([32, 40], 'brief', 'cad')
  .deny(33, 'cy', 'cad')
  .deny(33.5, 'cy', 'cad', { times: 9 })
  .deny(35, 'ann', 'cad')
  .deny(36, 'eve', 'cad', { code: 'EXCLUDED' })
  .add(58, 'queued', { place: 'q', user: 'dan', feature: 'cad', count: 2, host: 'desk', until: '' });

function longHolds(query: Partial<SummaryQuery> = {}, records = story.records) {
  const report = new CapacityReport({ nowMs: 0, ...query });
  for (const record of records) report.take(record);
  return report.end().longHolds ?? [];
}

it('lists long holds during which others were short, with borrows apart, and a valid rule for each', () => {
  expect(longHolds()).toMatchObject([
    { user: 'bob', kind: 'borrow', blocked: 3, rule: 'cad: { borrow: { longest: 1d } }' },
    { user: 'ann', kind: 'grant', holds: 2, overnight: 2, blocked: 2, longestMs: 42 * hourMs },
  ]);
  for (const { rule } of longHolds()) expect(() => parsePolicy(`policy: 1\nfeatures:\n  ${rule}`)).not.toThrow();
});

it('follows the period, the user, the zone and a mask', () => {
  expect(longHolds({ from: timeAt(40), user: 'ann' })).toMatchObject([{ blocked: 1 }]);
  expect(longHolds({ to: timeAt(40), user: 'ann', zone: 'Pacific/Auckland' })).toMatchObject([{ overnight: 0 }]);
  expect(JSON.stringify(longHolds({}, story.records.map(createMask('secret'))))).not.toMatch(/ann|bob/);
});

it('has the same rows from summaries', async () => {
  const pathOf = await temporaryDirectory();
  await story.write(pathOf);
  expect((await directoryReader(pathOf()).summary({ nowMs: 0 })).longHolds).toEqual(longHolds());
});

it('suggests one borrow limit for a feature, which would have ended all its long borrows in time', () => {
  const kinds = ['borrowed', 'borrowEnded'] as const;
  const { records } = new Story()
    .license(0, { name: 'cad', count: 2 })
    .hold([1, 120], 'ann', 'cad', { kinds })
    .hold([50, 120], 'bob', 'cad', { kinds })
    .deny(100, 'cy', 'cad');
  const rule = 'cad: { borrow: { longest: 2d } }';
  expect(longHolds({}, records)).toMatchObject([{ rule }, { rule }]);
  expect(longHolds({ user: 'ann' }, records)).toMatchObject([{ rule }]);
});

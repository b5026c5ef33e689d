import { describe, expect, it } from 'vitest';
import { recordCsvHeader, recordCsvLine } from '../csv/record-csv.ts';
import { directoryReader } from '../node/directory-reader.ts';
import { createMask } from '../records/mask.ts';
import { msAt, Story, timeAt } from '../testing/records.ts';
import { temporaryDirectory } from '../testing/temporary-directory.ts';

const units = { feature: 'render', version: '1', count: 10, host: 'desk' };
const ann = { ...units, user: 'ann', request: 'a1', project: 'bridge' };
const bob = { ...units, user: 'bob', request: 'b1', project: 'tower' };

/** Two users consume as many units, and the first one's are refunded in the next file. */
function refundedAtMidnight(): Story {
  return new Story()
    .license(0, { name: 'render', count: 100, metered: 'year' })
    .add(0, 'policy', { text: 'policy: 1\ngroups: { civil: [ann], steel: [bob] }' })
    .add(23.97, 'consumed', { ...ann, left: 90 })
    .add(23.98, 'consumed', { ...bob, left: 80 })
    .add(24.01, 'unconsumed', { ...ann, since: timeAt(23.97) })
    .add(49, 'opened');
}

async function unitsIn(story: Story) {
  const pathOf = await temporaryDirectory();
  await story.write(pathOf);
  const { users, groups, projects } = await directoryReader(pathOf()).summary({ nowMs: msAt(72), detail: 'all' });
  return Object.fromEntries([
    ...users.map(({ user, units }) => [user, units]),
    ...groups.map(({ group, units }) => [group, units]),
    ...projects.map(({ project, units }) => [project, units]),
  ]);
}

describe('a refund', () => {
  it('is credited to the user, group and project that were charged', async () => {
    expect(await unitsIn(refundedAtMidnight())).toEqual({ ann: 0, civil: 0, bridge: 0, bob: 10, steel: 10, tower: 10 });
  });

  it.each([23.99, 24.001])('is credited to the former group of a user who has moved at hour %d', async (hour) => {
    const story = refundedAtMidnight()
      .add(hour, 'policy', { text: 'policy: 1\ngroups: { steel: [ann, bob] }' })
      .add(hour + 0.001, 'consumed', { ...ann, request: 'a2', count: 1, left: 79 });
    expect(await unitsIn(story)).toMatchObject({ ann: 1, civil: 0, steel: 11 });
  });

  it('has its user and request in an export, unless that is masked', () => {
    const refund = refundedAtMidnight().records.find(({ kind }) => kind === 'unconsumed')!;
    const cells = recordCsvLine(refund).trimEnd().split(',');
    const columns = recordCsvHeader.trimEnd().split(',');
    expect(Object.fromEntries(columns.map((name, at) => [name, cells[at]]))).toMatchObject({ ...ann, count: '10' });
    expect(Object.values(createMask('secret')(refund))).not.toEqual(expect.arrayContaining(['a1']));
    expect(JSON.stringify(createMask('secret')(refund))).not.toMatch(/ann|bridge|desk/);
  });
});

import { rm } from 'node:fs/promises';
import { hourMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { directoryReader } from '../node/directory-reader.ts';
import { createMask } from '../records/mask.ts';
import { msAt, Story } from '../testing/records.ts';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import type { InForce } from './tracker-state.ts';

const policy = 'policy: 1\ngroups: { design: { directory: Design } }';
const story = new Story()
  .license(0, { name: 'cad', count: 2 })
  .add(0, 'members', { group: 'Design', text: '+ann' })
  .add(0, 'policy', { text: policy })
  .hold([26, 36], 'Ann', 'cad')
  .hold([26, 56], 'bob', 'cad')
  .add(30, 'members', { group: 'Design', text: '+bob\n-ann' });

it('counts use for the directory groups of its time, also after the first file is deleted', async () => {
  const pathOf = await temporaryDirectory();
  const [first] = await story.write(pathOf);
  const hours = async (inForce?: InForce) => {
    const { groups = [] } = await directoryReader(pathOf()).summary({ nowMs: msAt(72), inForce });
    return Object.fromEntries(groups.map(({ group, seatMs }) => [group, seatMs / hourMs]));
  };
  const expected = { design: 4 + 26, '': 6 + 4 };
  expect(await hours()).toEqual(expected);
  await Promise.all([rm(first!), rm(pathOf('summaries'), { recursive: true })]);
  expect(await hours({ policy, members: [['Design', ['bob']]], owners: [] })).toEqual(expected);
});

it('has no names of members in a masked record', () => {
  expect(JSON.stringify(story.records.map(createMask('secret')))).not.toMatch(/ann|bob/i);
});

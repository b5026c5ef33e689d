import { hourMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { msAt, Story, timeAt } from '../testing/records.ts';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { directoryReader } from './directory-reader.ts';

const policy = `policy: 1
groups: { design: [ann], services: [web] }
features:
  cad:
    exclude:
      - { project: secret }
      - { user: batch }
`;
const ann = { via: 'web', project: 'apollo', label: 'trace-1' };
const bob = { via: 'web', project: 'gemini', label: 'trace-2' };
const asked = { feature: 'cad', count: 1, host: 'desk' };
/** The first day is read from its summary. */
const nowMs = msAt(30);

async function reader() {
  const pathOf = await temporaryDirectory();
  await new Story()
    .license(0, { name: 'cad', count: 1 }, { name: 'pages', count: 9, metered: 'once' })
    .add(0, 'policy', { text: policy })
    .hold([1, 3], 'ann', 'cad', { ...ann, seats: 1 })
    .add(1, 'queued', { ...asked, ...bob, place: 'q1', user: 'bob', until: timeAt(2) })
    .add(2, 'unqueued', { place: 'q1', feature: 'cad', count: 1, why: 'waitOver', code: 'WAIT_OVER' })
    .add(4, 'consumed', { ...asked, ...bob, feature: 'pages', version: '1', user: 'bob', left: 8 })
    .deny(5, 'cy', 'cad', { code: 'EXCLUDED', via: 'web', project: 'secret' })
    .deny(26, 'cy', 'cad', { code: 'EXCLUDED', via: 'batch' })
    .write(pathOf);
  return directoryReader(pathOf());
}

it("counts a service's use for each user, with the user's project and groups", async () => {
  const usage = await (await reader()).summary({ nowMs, detail: 'all' });
  expect(usage.users.filter(({ seatMs }) => seatMs > 0)).toMatchObject([{ user: 'ann', seatMs: 2 * hourMs }]);
  expect(usage.groups.filter(({ seatMs }) => seatMs > 0)).toMatchObject([{ group: 'design', seatMs: 2 * hourMs }]);
  expect(usage.projects).toContainEqual(expect.objectContaining({ project: 'apollo', seatMs: 2 * hourMs }));
  expect(usage.projects).toContainEqual(expect.objectContaining({ project: 'gemini', feature: 'pages', units: 1 }));
  expect(JSON.stringify(usage)).not.toMatch(/web|services|trace-/);
});

it("lists the project, the service and the label in each row of a user's history", async () => {
  const usage = await reader();
  expect((await usage.userHistory?.({ nowMs, user: 'ann' }))?.rows).toMatchObject([{ kind: 'grant', ...ann }]);
  expect((await usage.userHistory?.({ nowMs, user: 'bob' }))?.rows).toMatchObject([
    { kind: 'units', ...bob },
    { kind: 'denial', ...bob },
    { kind: 'wait', ...bob },
  ]);
  expect((await usage.userHistory?.({ nowMs, user: 'web' }))?.total).toBe(0);
});

it("finds the rule behind a denial by the request's project, and by the service's account", async () => {
  const history = await (await reader()).userHistory?.({ nowMs, user: 'cy' });
  expect(history?.rows.map(({ rule }) => rule?.line)).toEqual([7, 6]);
});

import { expect, it } from 'vitest';
import { expectEnd } from '../testing/grant-ends.ts';
import { holdMs, TestTriad } from '../testing/test-triad.ts';

async function holder() {
  const triad = await TestTriad.start({
    features: [
      { name: 'cad', count: 1 },
      { name: 'viewer', count: 1, reclaim: 'disconnect' },
    ],
  });
  const ann = await triad.client();
  await ann.hold();
  return { triad, ann };
}

it('the reclaim timeout applies if the release on disconnect fails', async () => {
  const { triad, ann } = await holder();
  const viewer = await ann.hold({ feature: 'viewer' });
  triad.log.fail('disconnect');
  ann.link.close();
  await expectEnd(triad, viewer, holdMs);
});

it('a close without seats that have `reclaim: disconnect` adds nothing to the log', async () => {
  const { triad, ann } = await holder();
  ann.link.close();
  await triad.pass();
  expect(triad.log.proposals('disconnect')).toEqual([]);
});

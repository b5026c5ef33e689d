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
  return { triad, ann, cad: await ann.hold() };
}

it('an orderly close releases only the seats with `reclaim: disconnect`', async () => {
  const { triad, ann, cad } = await holder();
  const viewer = await ann.hold({ feature: 'viewer' });
  await triad.pass();
  expect(triad.ledger.grantsOf(ann.session)).toMatchObject([{ id: cad.id }, { id: viewer.id }]);
  ann.link.close();
  await triad.pass();
  expect(triad.ledger.grantsOf(ann.session)).toMatchObject([{ id: cad.id }]);
});

it('a reset releases nothing, since the client may still run', async () => {
  const { triad, ann } = await holder();
  const viewer = await ann.hold({ feature: 'viewer' });
  ann.link.cut();
  await expectEnd(triad, viewer, holdMs);
});

it('the hold applies if the release fails', async () => {
  const { triad, ann } = await holder();
  const viewer = await ann.hold({ feature: 'viewer' });
  triad.log.fail('disconnect');
  ann.link.close();
  await expectEnd(triad, viewer, holdMs);
});

it('a close without such seats adds nothing to the log', async () => {
  const { triad, ann } = await holder();
  ann.link.close();
  await triad.pass();
  expect(triad.log.proposals('disconnect')).toEqual([]);
});

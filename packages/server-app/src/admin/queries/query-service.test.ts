import { expect, it } from 'vitest';
import { TestTriad } from '../../sessions/testing/test-triad.ts';

it('a recovery on a shared log predicts when checkouts open only if the server keeps its ledger', async () => {
  const triad = await TestTriad.start();
  const { name, engine } = triad.leader;
  const preview = () => triad.admin({ verb: 'recoveryPreview' }, name);
  expect(await preview()).toHaveProperty('opening');
  engine?.suspend('the log was restored');
  await triad.pass();
  const ofFenced = await preview();
  expect(ofFenced).toHaveProperty('isLogShared', true);
  expect(ofFenced).not.toHaveProperty('opening');
});

import { expect, it } from 'vitest';
import { TestTriad } from '../../sessions/testing/test-triad.ts';

it('a recovery on a shared log predicts when checkouts open only if the server keeps its ledger', async () => {
  const token = 'token';
  const triad = await TestTriad.start({ server: { adminToken: token } });
  const { name, engine } = triad.leader;
  const link = await triad.connect({ to: name });
  const preview = () =>
    link.send({ t: 'admin', id: link.nextId(), token, request: { verb: 'recoveryPreview' } }).wait();
  expect(await preview()).toHaveProperty('result.opening');
  engine?.suspend('the log was restored');
  await triad.pass();
  const ofFenced = await preview();
  expect(ofFenced).toHaveProperty('result.isLogShared', true);
  expect(ofFenced).not.toHaveProperty('result.opening');
});

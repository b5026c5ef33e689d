import { adminKeyOf } from '@lic/core/internal';
import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';

it('wrong secrets from an address neither lock out nor delay the valid ones from it', { tags: 'slow' }, async () => {
  const cluster = await Cluster.start();
  const leader = await cluster.leader();
  const connect = () => cluster.link(leader, { host: 'shared' });
  const { publicKey: key } = await adminKeyOf('ann');
  await (await cluster.link(leader)).admin(leader.adminToken, { verb: 'adminAdd', name: 'ann', role: 'viewer', key });
  const guessers = [];
  for (let at = 0; at < 30; at++) guessers.push(await connect());
  for (const [at, link] of guessers.entries()) {
    await link.sendAdmin(`guess ${at}`, { verb: 'time' });
    await cluster.run(10);
  }
  const codes = guessers.map(({ received }) => received.find((message) => message.t === 'error')?.code ?? 'waiting');
  expect(new Set(codes)).toEqual(new Set(['UNAUTHORIZED', 'waiting', 'BUSY']));

  const fromMs = cluster.world.nowMs;
  for (const token of [leader.adminToken, 'ann']) {
    const link = await connect();
    expect(await link.admin(token, { verb: 'time' })).toMatchObject({ t: 'adminAnswer' });
  }
  expect(cluster.world.nowMs - fromMs).toBeLessThan(200);
});

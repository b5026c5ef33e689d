import { expect, it } from 'vitest';
import { posingAs } from '../../cluster/peers/earlier-releases.test.fixture.ts';
import { startBeside, startPrimary } from '../../lifecycle/shared-servers.test.fixture.ts';

it('the status names a server whose release is too old, and says how to upgrade it', async () => {
  const triad = await startPrimary();
  await startBeside(triad, 'secondary');
  await startBeside(triad, 'tertiary', { transports: [posingAs('1.0.0', triad.network.transport('tertiary'))] });
  await triad.pass(5_000);

  const { servers, degraded, noticeDetails } = await triad.during(triad.leader.server.status());
  expect(servers.map(({ state }) => state)).toEqual(['in-control', 'standby', 'unreachable']);
  expect(degraded).toBe(true);
  const text = expect.stringContaining('tertiary runs a release of lic before 1.1.0');
  const advice = 'Upgrade tertiary to 1.1.0 first, or stop all servers and start the new release on all of them.';
  expect(noticeDetails).toMatchObject([
    { code: 'SERVER_LOST', server: 'tertiary', cause: { code: 'PEER_TOO_OLD' }, text, advice },
    { code: 'PEER_TOO_OLD', server: 'primary', text, advice },
    { code: 'PEER_TOO_OLD', server: 'secondary', text, advice },
  ]);
});

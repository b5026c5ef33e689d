import { expect, test, vi } from 'vitest';
import { type ServedTriad, serveTriad } from '../testing/served-triad.ts';
import { connectTo, type ServerConnection } from './direct.ts';

async function serving(): Promise<ServedTriad> {
  const served = await serveTriad();
  served.triad.setLeader(1);
  return served;
}

function connect(served: ServedTriad, rank: number): Promise<ServerConnection> {
  return connectTo(served.addresses[rank - 1] as string, {
    transports: [served.network.transport(`tool-${rank}`)],
    runtime: served.world.runtime(`tool-${rank}`),
    vendorKey: served.vendorKey,
  });
}

test('asks one specific server', async () => {
  const served = await serving();
  const connection = await served.run(connect(served, 3));
  expect(connection.welcome).toMatchObject({ server: { rank: 3 }, state: 'standby', control: { rank: 1 } });
  expect(await served.run(connection.status())).toMatchObject({ inControl: 1 });
  expect(await served.run(connection.admin({ verb: 'undrain' }, 'token'))).toMatchObject({ message: 'did undrain' });
  connection.close();
  await expect(served.run(connection.status())).rejects.toMatchObject({ code: 'UNKNOWN' });
});

test('refuses a server that is too old', async () => {
  const served = await serving();
  const welcome = served.triad.welcome.bind(served.triad);
  vi.spyOn(served.triad, 'welcome').mockImplementation((rank, hello) => {
    const { bookings: _, ...withoutBookings } = welcome(rank, hello);
    return withoutBookings;
  });
  await expect(served.run(connect(served, 1))).rejects.toMatchObject({
    code: 'PROTOCOL_UNSUPPORTED',
    details: { reason: 'SERVER_TOO_OLD' },
  });
});

test('reports the error if no server is there', async () => {
  const served = await serving();
  served.kill(2);
  await expect(served.run(connect(served, 2))).rejects.toMatchObject({ code: 'DIAL_REFUSED' });
});

test('gives up a server that does not answer', async () => {
  const served = await serving();
  served.network.block('secondary', '*');
  const connection = await served.run(connect(served, 1));
  served.network.block('primary', '*');
  await expect(served.run(connection.status())).rejects.toMatchObject({ code: 'TIMEOUT' });
  await expect(served.run(connect(served, 2))).rejects.toMatchObject({ code: expect.stringMatching(/TIMEOUT$/) });
});

test('refuses an invalid vendor key immediately', async () => {
  const served = await serving();
  const transports = [served.network.transport('tool')];
  await expect(connectTo(served.addresses[0] as string, { transports, vendorKey: 'vendor.pub' })).rejects.toMatchObject(
    {
      code: 'INVALID_ARGUMENT',
      message: expect.stringContaining('pass the contents'),
      details: { argument: 'vendorKey' },
    },
  );
});

import type { Connection, TransportFactory } from '@lic/interfaces';
import { expect, test } from 'vitest';
import { createClient } from '../client.ts';
import { servedProduct } from '../testing/product.ts';

/** A client in a page. `browser` says what becomes of the frames that it sends. */
async function page() {
  const served = await servedProduct();
  const browser = { state: 'open' as 'open' | 'closed' | 'aborting' };
  const beacons: unknown[] = [];
  const onUnload = new Set<() => void>();
  const unload = (): void => {
    for (const listener of onUnload) listener();
  };
  const inPage = (connection: Connection): Connection => {
    const send = connection.send.bind(connection);
    return Object.assign(connection, {
      send(frame: string) {
        if (browser.state === 'aborting') throw new Error('The browser has aborted the script.');
        return browser.state === 'open' && send(frame);
      },
      beacon: {
        isConnectionClosed: () => browser.state === 'closed',
        send: (path: string, body: string) =>
          void beacons.push({ to: connection.remote.address, path, ...JSON.parse(body) }),
        onUnload(listener: () => void) {
          onUnload.add(listener);
          return () => void onUnload.delete(listener);
        },
      },
    });
  };
  const transport: TransportFactory = (context) => {
    const memory = served.network.transport('page')(context);
    return { ...memory, dial: (address, options) => memory.dial(address, options).then(inPage) };
  };
  const client = createClient({ ...served.options, transports: [transport] });
  return { served, browser, beacons, client, unload };
}

async function pageWithSeat() {
  const opened = await page();
  return { ...opened, grant: await opened.served.run(opened.client.checkout('compare')) };
}

test('a page sends no beacon if its connection carries the goodbye', async () => {
  const { served, beacons, client, unload } = await pageWithSeat();
  const closed = client.close();
  unload();
  await served.run(closed);
  expect(beacons).toEqual([]);
});

test.each(['closed', 'aborting'] as const)('a page sends one beacon if its browser is %s', async (state) => {
  const { browser, beacons, client, unload } = await pageWithSeat();
  browser.state = state;
  client.close().catch(() => {});
  unload();
  expect(beacons).toMatchObject([{ path: '/api/v1/goodbye', epoch: 1, attempt: 1, seq: 2 }]);
});

test('a page that has lost its connection sends a beacon only when it closes its client', async () => {
  const { served, beacons, client, grant } = await pageWithSeat();
  served.killAll();
  await served.world.run({ until: () => grant.state === 'lost', forMs: 60_000 });
  expect(beacons).toEqual([]);
  void client.close();
  expect(beacons).toHaveLength(1);
});

test('a page that unloads without a close sends its beacon to the last server that it has used', async () => {
  const { served, beacons, grant, unload } = await pageWithSeat();
  served.kill(1);
  served.triad.setLeader(2);
  await served.run(new Promise((resolve) => grant.on('resumed', resolve)));
  unload();
  expect(beacons).toMatchObject([{ to: served.addresses[1], epoch: 2, seq: 2 }]);
});

test('a page whose only checkout was denied sends no beacon', async () => {
  const { served, beacons, client, unload } = await page();
  await expect(served.run(client.checkout('unlicensed'))).rejects.toMatchObject({ code: 'UNKNOWN_FEATURE' });
  unload();
  expect(beacons).toEqual([]);
});

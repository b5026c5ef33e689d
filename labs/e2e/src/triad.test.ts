import { type Client, createClient } from '@lic/client';
import { runLic } from '@lic/support/run-lic';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { tcp } from '@lic/transport-tcp';
import { ws } from '@lic/transport-ws';
import { expect, it } from 'vitest';
import { GrantWatch } from './grant-watch.ts';
import { Load, type LoadOptions } from './load.ts';

const seatsEach = 5;
const spare = 3;
/** Longer than the reclaim timeout of a session without grants, at the servers' lease below, ms. */
const holdMs = 90_000;

/** Half of the clients come over TCP, half over WebSocket. */
function makeClients(triad: TriadUnderTest, clientCount: number): readonly Client[] {
  return Array.from({ length: clientCount }, (_, index) =>
    createClient({
      servers: triad.addresses(index % 2 === 0 ? 'tcp' : 'ws'),
      transports: [index % 2 === 0 ? tcp() : ws()],
      vendorKey: triad.vendorKey,
      identity: { user: `user-${index}`, host: 'test' },
    }),
  );
}

const faults = 'kill -9, the loss of two servers and a full restart';
const timeout = 240_000;

// `npm run test:ci` takes the same steps with the 200 seats below.
if (process.env.LIC_ALL_FILES !== '1')
  it(`holds 10 seats through ${faults}, and exits with its parent`, { tags: 'guarantee', timeout }, async () => {
    await expectSeatsHeld(2, { holdMs: 200 });
  });

it(`holds 200 seats of busy clients through ${faults}`, { tags: 'slow', timeout }, async () => {
  await expectSeatsHeld(40);
});

async function expectSeatsHeld(clientCount: number, loadOptions?: LoadOptions): Promise<void> {
  const held = clientCount * seatsEach;
  await using triad = await TriadUnderTest.start(
    [
      // An outage lasts as long as the servers take to start, which a busy machine must not stretch beyond the lease.
      { name: 'compare', version: '12.0', count: held + spare, leaseSeconds: timeout / 1_000 },
      { name: 'merge', version: '12.0', count: clientCount },
    ],
    // The leader that is left alone steps down after an election timeout.
    ['failbackAfter=1s', 'lease=30s', 'profile=lan'],
  );
  const inControl = (rank: number) =>
    until(`rank ${rank} is in control`, async () => ((await triad.status()).inControl === rank ? true : undefined));
  const heldIds = async (): Promise<readonly string[]> =>
    (await triad.status()).grants.filter(({ feature }) => feature === 'compare').map(({ id }) => id);

  // Working clients hold their seats.
  await inControl(1);
  const clients = makeClients(triad, clientCount);
  const watch = new GrantWatch();
  await Promise.all(
    clients.flatMap((client) =>
      Array.from({ length: seatsEach }, async () => watch.add(await client.checkout('compare'))),
    ),
  );
  const ids = new Set(watch.grants.map(({ id }) => id));
  expect(ids.size, 'no grant is doubled').toBe(held);
  const load = new Load(clients, loadOptions);

  // The leader crashes.
  watch.forgetResumes();
  triad.killServer(1);
  await watch.allResumed();
  expect(watch.losses, 'nothing is lost').toEqual([]);
  expect(new Set(await heldIds()), 'the same grants stand').toEqual(ids);

  // The last seats can be taken, and not one more.
  const [first] = clients as [Client];
  const last = await Promise.all(Array.from({ length: spare }, () => first.checkout('compare')));
  await expect(first.checkout('compare')).rejects.toMatchObject({
    code: 'NO_SEATS',
    denial: { count: held + spare, inUse: held + spare },
  });
  await Promise.all(last.map((grant) => grant.checkin()));

  // The server restarts, and leadership fails back.
  triad.startServer(1);
  await inControl(1);
  expect(new Set(await heldIds())).toEqual(ids);
  await load.completes(clientCount + 1);
  expect(load.errors, 'no operation failed in all this').toEqual([]);
  expect(load.denials, 'no operation was denied in all this').toEqual([]);

  // Two servers die: nothing is granted, and nothing is taken away.
  await load.stop();
  triad.killServer(2);
  triad.killServer(3);
  const alone = await until('the quorum is lost', async () => {
    const status = await triad.status();
    return status.quorum ? undefined : status;
  });
  expect(alone).toMatchObject({ stale: true, inControl: null });
  expect(await runLic(['status', '--dir', triad.triadPath])).toMatchObject({ code: 1 });
  expect(alone.grants.filter(({ feature }) => feature === 'compare')).toHaveLength(held);
  const hasty = createClient({
    servers: triad.addresses('tcp'),
    transports: [tcp()],
    vendorKey: triad.vendorKey,
    identity: { user: 'hasty', host: 'test' },
    controlWaitMs: 1_000,
  });
  await expect(hasty.checkout('compare')).rejects.toMatchObject({ code: 'NO_QUORUM' });
  // Later it would get an empty session, and an idle client does not reconnect just to say goodbye.
  await hasty.close();
  expect(watch.grants.every((grant) => grant.holds)).toBe(true);

  // One server restarts, which restores the quorum.
  watch.forgetResumes();
  triad.startServer(2);
  await watch.allResumed();
  await until('the quorum is back', async () => ((await triad.status()).quorum ? true : undefined));
  expect(new Set(await heldIds())).toEqual(ids);

  // All three are stopped gracefully and restarted.
  await triad.stopServer(2);
  await triad.stopServer(1);
  expect(await triad.stopAll(), 'lic triad has no child left and says so').toBe(1);
  watch.forgetResumes();
  await triad.startAll();
  await watch.allResumed();
  expect(watch.losses).toEqual([]);
  expect(new Set(await heldIds())).toEqual(ids);

  // All seats are returned, and all three servers reach the same state. A failback could lose the clients' goodbyes.
  await inControl(1);
  await Promise.all(watch.grants.map((grant) => grant.checkin()));
  await Promise.all(clients.map((client) => client.close()));
  const evenly = async () => {
    const status = await triad.status();
    const indexes = new Set(status.servers.map(({ lastApplied }) => lastApplied));
    // A client waits a second for the answer to its goodbye. If the goodbye was lost, its session ends after its hold.
    // A server is a candidate for a moment while leadership fails back, and the triad is degraded meanwhile.
    return status.sessions === 0 && !status.degraded && indexes.size === 1 ? status : undefined;
  };
  const end = await until('no session is left, and all three take part and have applied the same', evenly, {
    boundMs: holdMs,
  });
  expect(new Set(end.servers.map(({ stateHash }) => stateHash)).size, 'one state hash').toBe(1);
  expect(end.pools.map(({ inUse }) => inUse)).toEqual([0, 0]);

  // The parent process is killed: no server is left behind.
  expect(await triad.abandon()).toBe(0);
  for (const { pid } of triad.servers) expect(() => process.kill(pid, 0)).toThrow('ESRCH');
}

import { hostname } from 'node:os';
import { join } from 'node:path';
import type { Client } from '@lic/client';
import { hourMs } from '@lic/runtime/internal/durations';
import type { Scheme, TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { expect } from 'vitest';
import { GrantWatch } from '../grant-watch.ts';
import type { Version } from './releases.ts';

/** How long a request looks for a server, and waits in the queue, ms: longer than any outage here. */
const timeoutMs = 60_000;

/** The licensed features that {@link useSeats} needs. */
export const features: readonly object[] = [
  { name: 'compare', version: '12.0', count: 5, borrow: { longestSeconds: 7200, countMax: 1 } },
  { name: 'merge', version: '12.0', count: 1 },
];

/** A product's client of some version. */
export function clientOf({ library }: Version, triad: TriadUnderTest, scheme: Scheme, user: string): Client {
  return library.createClient({
    servers: triad.addresses(scheme),
    transports: [library.tcp()],
    vendorKey: triad.vendorKey,
    identity: { user, host: hostname() },
    controlWaitMs: timeoutMs,
  });
}

/**
 * Two products take seats, wait for one and borrow one. They keep everything when the leader is killed, and
 * then give it all back.
 */
export async function useSeats(version: Version, triad: TriadUnderTest, scheme: Scheme): Promise<void> {
  await using ann = clientOf(version, triad, scheme, 'ann');
  await using ben = clientOf(version, triad, scheme, 'ben');
  const watch = new GrantWatch();
  for (const client of [ann, ben]) watch.add(await client.checkout('compare'));
  const only = await ann.checkout('merge');
  watch.add(only);
  await expect(ben.checkout('merge')).rejects.toMatchObject({ code: 'NO_SEATS', denial: { count: 1, inUse: 1 } });
  let place: number | undefined;
  const onQueued = ({ position }: { readonly position: number }): void => {
    place = position;
  };
  const waiting = ben.checkout('merge', { wait: timeoutMs, onQueued });
  await until('a place in the queue', async () => place);
  const store = version.library.fileBorrowStore(join(triad.directory, 'laptop', 'compare.borrow'));
  await ann.borrow('compare', { store, for: hourMs });

  const inControl = await triad.healthyLeader();
  triad.killServer(inControl);
  await watch.allResumed();
  const { grants, pools } = await triad.status();
  const active = grants.filter(({ state }) => state === 'active').map(({ id }) => id);
  expect(active.sort()).toEqual(watch.grants.map(({ id }) => id).sort());
  expect(pools).toMatchObject([
    { feature: 'compare', inUse: 3 },
    { feature: 'merge', inUse: 1, queued: 1 },
  ]);
  await only.checkin();
  expect(await waiting).toMatchObject({ feature: 'merge', holds: true });

  triad.startServer(inControl);
  await triad.healthyLeader();
  {
    await using open = await version.library.openBorrow({ store, vendorKey: triad.vendorKey, host: hostname() });
    expect(open).toMatchObject({ holds: true, borrow: { feature: 'compare', count: 1 } });
  }
  await ann.returnBorrow(store);
  await Promise.all([ann.close(), ben.close()]);
  expect(await triad.agreed()).toMatchObject({ sessions: 0, grants: [], degraded: false });
}

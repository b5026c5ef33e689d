import { rm } from 'node:fs/promises';
import { createClient } from '@lic/client';
import { serverNames, TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { tcp } from '@lic/transport-tcp';
import { it } from 'vitest';
import { Load } from './load.ts';
import { expectOneHistory } from './one-history.ts';

const clientCount = 8;
/** Operations between two faults. Each is two entries of the log, so they are enough for a snapshot. */
const operations = 40;
const features = [
  { name: 'compare', version: '12.0', count: clientCount },
  { name: 'merge', version: '12.0', count: clientCount },
];
const clientsOf = (triad: TriadUnderTest) =>
  Array.from({ length: clientCount }, (_, at) =>
    createClient({
      servers: triad.addresses('tcp'),
      transports: [tcp()],
      vendorKey: triad.vendorKey,
      identity: { user: `user-${at}`, host: 'test' },
    }),
  );

it('the usage record has one history across kill -9 of the leader and a wiped disk', {
  timeout: 240_000,
}, async () => {
  await using triad = await TriadUnderTest.start(features, ['failback=sticky', 'snapshotEntries=50']);
  const inControl = () => until('control', async () => (await triad.status()).inControl ?? undefined);
  const clients = clientsOf(triad);
  const load = new Load(clients);
  for (let times = 0; times < 2; times++) {
    await load.completes(operations);
    const rank = await inControl();
    triad.killServer(rank);
    await load.completes(operations);
    triad.startServer(rank);
    await until('it to be back', async () =>
      (await triad.status()).servers[rank - 1]?.state === 'standby' ? true : undefined,
    );
  }
  const emptied = (await inControl()) === 3 ? 2 : 3;
  triad.killServer(emptied);
  await rm(triad.dataOf(serverNames[emptied - 1]!), { recursive: true });
  triad.startServer(emptied);
  await load.completes(operations);
  await load.stop();
  await Promise.all(clients.map((client) => client.close()));
  await expectOneHistory(triad);
});

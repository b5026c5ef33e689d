import { readFile, writeFile } from 'node:fs/promises';
import type { Client } from '@lic/client';
import type { ServerConfigFile } from '@lic/common/src/config/server-config.ts';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { GrantWatch } from '../grant-watch.ts';
import { Load } from '../load.ts';
import { describePreviousRelease } from './previous-release.ts';
import { today } from './releases.ts';
import { clientOf, features } from './seats.ts';

const names = ['primary', 'secondary-1', 'secondary-2'];
const timeoutMs = 60_000;

/** Restarts a server with a changed configuration, as an administrator does by hand. */
async function restartWith(
  triad: TriadUnderTest,
  rank: number,
  change: (config: ServerConfigFile) => ServerConfigFile,
): Promise<void> {
  const path = triad.servers.find((server) => server.rank === rank)?.config ?? '';
  await triad.stopServer(rank);
  await writeFile(path, stringify(change(parse(await readFile(path, 'utf8')) as ServerConfigFile)));
  triad.startServer(rank);
  await triad.healthyLeader();
}

const withTls = (address: string): string => address.replace(/^tcp:/, 'tls:').replace(/^ws:/, 'wss:');

/** The connections without TLS in the report: the number of clients, and the servers by name. */
async function plainIn(triad: TriadUnderTest) {
  const plain = (await triad.status()).servers.flatMap((server) => server.plain ?? []);
  const servers = [...new Set(plain.flatMap((one) => one.servers))].sort();
  return { clients: plain.reduce((sum, { clients }) => sum + clients, 0), servers };
}

describePreviousRelease((released) => {
  it('is switched to TLS server by server while seats are held, and then refuses plain connections', {
    timeout: 180_000,
  }, async () => {
    await using triad = await TriadUnderTest.start(features, ['failback=sticky'], 'tcp');
    const versions = [released(), today];
    const watch = new GrantWatch();
    const connectClients = async (scheme: 'tcp' | 'tls'): Promise<readonly Client[]> => {
      const clients = versions.map((version) => clientOf(version, triad, scheme, `${version.name} over ${scheme}`));
      for (const client of clients) watch.add(await client.checkout('compare'));
      return clients;
    };
    const old = await connectClients('tcp');
    const load = new Load(old, { checkout: { wait: timeoutMs } });

    for (const rank of [1, 2, 3]) {
      await restartWith(triad, rank, (config) => ({
        ...config,
        listen: config.listen.map(withTls),
        plain: 'accept',
      }));
      await load.completes(2 * old.length);
      const { servers } = await plainIn(triad);
      expect(servers, 'the servers that are not switched yet').toEqual(names.slice(rank));
    }
    expect((await plainIn(triad)).clients).toBeGreaterThan(0);
    await load.stop();
    expect([load.errors, load.denials]).toEqual([[], []]);

    // The products get the new addresses, which the servers give out already.
    const { servers } = await triad.status();
    expect(servers.map(({ addresses }) => addresses[0])).toEqual(triad.addresses('tcp').map(withTls));
    triad.servers = triad.servers.map((server) => ({ ...server, addresses: server.addresses.map(withTls) }));
    const renewed = await connectClients('tls');
    expect(watch.losses).toEqual([]);
    const held = watch.grants.slice(old.length).map(({ id }) => id);
    await Promise.all(old.map((client) => client.close()));
    await until('nobody is left without TLS', async () => {
      const { clients, servers: left } = await plainIn(triad);
      return clients + left.length === 0 ? true : undefined;
    });

    const safeLoad = new Load(renewed, { checkout: { wait: timeoutMs } });
    for (const rank of [1, 2, 3]) {
      await restartWith(triad, rank, ({ plain: _plain, ...config }) => config);
      await safeLoad.completes(2 * renewed.length);
    }
    await safeLoad.stop();
    expect([safeLoad.errors, safeLoad.denials]).toEqual([[], []]);
    const { grants } = await triad.status();
    expect(grants.map(({ id }) => id).sort()).toEqual([...held].sort());
    const refused = today.library.createClient({
      servers: triad.addresses('tls').map((address) => address.replace('tls:', 'tcp:')),
      transports: [today.library.tcp()],
      vendorKey: triad.vendorKey,
      identity: { user: 'late', host: 'desk' },
      controlWaitMs: 1_000,
    });
    await expect(refused.checkout('compare')).rejects.toThrow('start its address with tls://');
    await Promise.all([refused, ...renewed].map((client) => client.close()));
  });
});

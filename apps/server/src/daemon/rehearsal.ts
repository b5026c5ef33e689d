import { createClient } from '@lic/client';
import { raft } from '@lic/consensus';
import { ed25519Scheme, signLicense } from '@lic/core';
import { silentLogger } from '@lic/interfaces';
import { createMemoryLogStore, createMemoryNetwork, MemoryDisk } from '@lic/replication/internal/in-memory';
import { createVirtualWorld } from '@lic/runtime/internal/virtual';
import { createServer } from '@lic/server-app';

const timing = { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 };
const settings = { leaseMs: 60_000, drift: 0.2, marginMs: 1_000, allowShortLeases: false };
/** In virtual time. A rehearsal needs less than a second. */
const rehearsalMsMax = 30_000;

/**
 * Plays a failover on a scratch triad: a checkout, a kill of the leader, and another checkout. The triad has its own
 * keys and license, and its clock, network and disks are simulated, so it shares only code with a real server. It holds
 * no real timer, and needs no stop. The event loop runs between any two of its events.
 *
 * @param isWanted Asked after each event. The rehearsal ends as soon as it returns false.
 * @returns Whether the new leader has granted a seat.
 */
export async function rehearseFailover(isWanted: () => boolean): Promise<boolean> {
  const world = createVirtualWorld({ seed: 1 });
  const network = createMemoryNetwork({ world });
  const vendor = await ed25519Scheme.generate();
  const members = await Promise.all(
    ['a', 'b', 'c'].map(async (name) => ({
      name,
      address: `mem://${name}:1`,
      identity: await ed25519Scheme.generate(),
    })),
  );
  const license = await signLicense({
    id: 'rehearsal',
    issuedAt: new Date(world.runtime('vendor').now()).toISOString(),
    privateKeyPem: vendor.privateKeyPem,
    terms: {
      vendor: 'rehearsal',
      licensee: 'Rehearsal',
      servers: members.map(({ identity, ...member }, at) => ({ ...member, rank: at + 1, key: identity.publicKey })),
      features: [{ name: 'seat', version: '1.0', count: 2 }],
    },
  });
  const servers = members.map(({ name, address, identity }) => ({
    name,
    server: createServer({
      runtime: world.runtime(name),
      logger: silentLogger,
      transports: [network.transport(name)],
      consensus: raft(),
      store: createMemoryLogStore(new MemoryDisk()),
      scheme: ed25519Scheme,
      identity,
      vendorKey: vendor.publicKey,
      readLicense: () => Promise.resolve(license),
      listen: [address],
      adminToken: 'rehearsal',
      isNew: true,
      timing,
      settings,
    }),
  }));
  const client = createClient({
    runtime: world.runtime('client'),
    servers: members.map(({ address }) => address),
    transports: [network.transport('client')],
    vendorKey: vendor.publicKey,
    identity: { user: 'rehearsal', host: 'client' },
  });
  let isGranted = false;
  const play = async (): Promise<void> => {
    await Promise.all(servers.map(({ server }) => server.start().then(() => server.joined)));
    await client.checkout('seat');
    for (const { name, server } of servers) if (server.inspect().state === 'in-control') network.killHost(name);
    await client.checkout('seat');
    isGranted = true;
  };
  let isOver = false;
  const played = play().finally(() => {
    isOver = true;
  });
  await Promise.race([played, world.run({ until: () => isOver || !isWanted(), forMs: rehearsalMsMax })]);
  return isGranted;
}

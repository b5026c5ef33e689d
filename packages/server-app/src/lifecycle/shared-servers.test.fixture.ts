import { type SharedConsensus, silentLogger } from '@lic/interfaces';
import type { CommonServerOptions } from '../options/server-options.ts';
import { licenseText, namedServers, vendors } from '../sessions/testing/licenses.ts';
import { leaseMs, TestTriad } from '../sessions/testing/test-triad.ts';
import { createServer } from './factory.ts';

const license = await licenseText({ servers: 3 });

/** Starts only `primary`, of a license for three servers. */
export function startPrimary(): Promise<TestTriad> {
  return TestTriad.start({ server: { readLicense: async () => license } });
}

interface FurtherServer extends Partial<CommonServerOptions> {
  /** Default: the log of the triad. */
  readonly consensus?: SharedConsensus;
  /** Default: the name of the server. */
  readonly machine?: string;
}

/** Starts a further server of that license in the world of `triad`, which does not know of it. */
export async function startBeside(triad: TestTriad, name: string, { machine = name, ...more }: FurtherServer = {}) {
  const { identity } = namedServers.find((server) => server.name === name)!;
  const server = createServer({
    runtime: triad.world.runtime(`${machine} at ${triad.world.nowMs}`),
    logger: silentLogger,
    transports: [triad.network.transport(machine)],
    consensus: triad.service.engine(machine),
    identity,
    vendorKey: vendors.first.publicKey,
    readLicense: async () => license,
    listen: [`mem://${machine}:7411`],
    isNew: true,
    adminToken: 'admin-token',
    timing: { roundMs: 500, electionTimeoutMinMs: 1_000, electionTimeoutMaxMs: 2_000 },
    failback: 'sticky',
    settings: { leaseMs, allowShortLeases: true },
    ...more,
  });
  await triad.during(server.start());
  return server;
}

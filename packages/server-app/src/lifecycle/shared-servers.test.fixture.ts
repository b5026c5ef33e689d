import { type SharedConsensus, silentLogger } from '@lic/interfaces';
import type { CommonServerOptions } from '../options/server-options.ts';
import { licenseText } from '../sessions/testing/licenses.ts';
import { TestTriad } from '../sessions/testing/test-triad.ts';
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
  const server = createServer({
    ...triad.serverOptions(name, machine),
    runtime: triad.world.runtime(`${machine} at ${triad.world.nowMs}`),
    logger: silentLogger,
    consensus: triad.service.engine(machine),
    ...more,
  });
  await triad.during(server.start());
  return server;
}

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Client } from '@lic/client';
import { parseLicense, signLicense } from '@lic/core';
import { spread } from '@lic/support/quantiles';
import type { TriadUnderTest } from '@lic/support/triad-under-test';
import { ownBuild, startTriad } from '../build.ts';
import { triadClient } from '../contenders/triad.ts';
import { countElections } from '../failover/elections.ts';
import { ProbeClient } from '../failover/probe-client.ts';
import type { Report } from '../report/report.ts';

/** The size of the part `new-version`. */
export interface NewVersionPlan {
  readonly grants: number;
  readonly reloads: number;
}

const grantsPerClient = 200;
const firstVersion = 12;

const featuresOf = (count: number, version: number) => [
  { name: 'compare', version: '12.0', count: 1_000 },
  { name: 'held', version: `${version}.0`, count },
];

/** Loads a license that has the held feature only in that version. */
async function reload(triad: TriadUnderTest, grants: number, version: number): Promise<void> {
  const read = (...path: readonly string[]): Promise<string> => readFile(join(triad.triadPath, ...path), 'utf8');
  const { vendor, licensee, servers, issuedAt } = parseLicense(await read('license.json'));
  const terms = { vendor, licensee, servers, features: featuresOf(grants, version) };
  const privateKeyPem = await read('vendor', 'vendor.key');
  const license = await signLicense({ terms, privateKeyPem, id: `version-${version}`, issuedAt });
  const leader = await triad.healthyLeader();
  const token = await read(servers.find(({ rank }) => rank === leader)?.name ?? '', 'data', 'admin.token');
  const options = { vendorKey: triad.vendorKey, transports: [ownBuild.tcp()] };
  await using connection = await ownBuild.connectTo(triad.addresses('tls', leader)[0] ?? '', options);
  await connection.admin({ verb: 'reload', license }, token.trim());
}

/** Gives clients the grants, and returns the clients. */
async function fill(triad: TriadUnderTest, grants: number): Promise<readonly Client[]> {
  const clients: Client[] = [];
  for (let left = grants; left > 0; left -= grantsPerClient) {
    const client = triadClient(triad, `holder-${clients.length}`);
    clients.push(client);
    await Promise.all(Array.from({ length: Math.min(left, grantsPerClient) }, () => client.checkout('held')));
  }
  return clients;
}

/** Measures the elections and the wait of a busy client while reloads move all grants to a new version. */
export async function measureNewVersions({ grants, reloads }: NewVersionPlan, report: Report): Promise<void> {
  await using triad = await startTriad(ownBuild, { features: featuresOf(grants, firstVersion), scheme: 'tls' });
  const holders = await fill(triad, grants);
  const waitsMs: number[] = [];
  let elections = 0;
  for (let round = 1; round <= reloads; round++) {
    await triad.agreed();
    const before = await countElections(triad);
    {
      await using probe = await ProbeClient.start(triad, ownBuild);
      const beganMs = await probe.answeredAfter(performance.now());
      await reload(triad, grants, firstVersion + round);
      await probe.answeredAfter(performance.now());
      waitsMs.push(probe.longestWaitMs(beganMs));
    }
    // The followers may apply the reload later than the leader.
    const { pools } = await triad.agreed();
    const moved = pools.find(({ feature, version }) => feature === 'held' && version === `${firstVersion + round}.0`);
    if (moved?.inUse !== grants) throw new Error(`the reload has moved ${moved?.inUse} of ${grants} grants`);
    await triad.healthyLeader();
    elections += (await countElections(triad)) - before;
  }
  await Promise.all(holders.map((client) => client.close()));
  report.add({ of: 'triad', what: 'new version: longest wait', grants, unit: 'ms', ...spread(waitsMs) });
  report.compare({ what: 'new version: elections', grants, unit: 'times' }, spread([elections]), { atMost: 0 });
}

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { spread } from '@lic/support/quantiles';
import type { TriadUnderTest } from '@lic/support/triad-under-test';
import { ownBuild } from '../build.ts';
import { streamTransport } from '../contenders/triad.ts';
import type { Report } from '../report/report.ts';
import { ProbeClient } from './probe-client.ts';

/** Runs `lic transfer`. Returns the longest wait and the refusals of a client that sends requests throughout. */
export async function handOver(
  triad: TriadUnderTest,
  build = ownBuild,
): Promise<{ readonly waitMs: number; readonly refusals: readonly string[] }> {
  const leader = await triad.healthyLeader();
  const server = triad.servers.find(({ rank }) => rank === leader);
  const to = triad.servers.find(({ rank }) => rank !== leader);
  const address = triad.addresses(streamTransport(triad), leader)[0] ?? '';
  const token = await readFile(join(triad.triadPath, server?.name ?? '', 'data', 'admin.token'), 'utf8');
  await using connection = await build.connectTo(address, { vendorKey: triad.vendorKey, transports: [build.tcp()] });
  await using client = await ProbeClient.start(triad, build);
  await client.answeredAfter(performance.now());
  const beganMs = performance.now();
  await connection.admin({ verb: 'transfer', to: to?.name ?? '' }, token.trim());
  await client.answeredAfter(performance.now());
  return { waitMs: client.longestWaitMs(beganMs), refusals: client.refusals };
}

/** Measures the waits of a busy client during a planned handover. */
export async function measureHandovers(triad: TriadUnderTest, rounds: number, report: Report): Promise<void> {
  const handoversMs: number[] = [];
  const refusals: string[] = [];
  for (let round = 0; round < rounds; round++) {
    const handover = await handOver(triad);
    handoversMs.push(handover.waitMs);
    refusals.push(...handover.refusals);
  }
  const transport = streamTransport(triad);
  report.compare({ what: 'planned handover, longest wait', transport, unit: 'ms' }, spread(handoversMs), { below: 30 });
  report.compare({ what: 'planned handover, refused', transport }, spread([refusals.length]), { atMost: 0 });
}

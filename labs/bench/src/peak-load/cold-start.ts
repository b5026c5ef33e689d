import { cpuMs } from '@lic/support/process-usage';
import { spread } from '@lic/support/quantiles';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { countElections } from '../failover/elections.ts';
import { type Report, shownNumber } from '../report/report.ts';
import { Fleet } from './fleet.ts';
import type { PeakLoad } from './loads.ts';
import type { ClientModules } from './messages.ts';

/** After this time, the clients that still have no seat are reported as not served. */
const servedWithinMs = 180_000;
const feature = 'compare';

/** Measures new clients that all ask for their first seat at the same moment. */
async function measureColdStart({ scheme, clients }: PeakLoad, modules: ClientModules, report: Report): Promise<void> {
  const seats = { name: feature, version: '12.0', count: clients };
  await using triad = await TriadUnderTest.start([seats], ['profile=lan'], scheme);
  await triad.healthyLeader();
  const before = await countElections(triad);
  using fleet = new Fleet(clients);
  const serversMs = (): number => triad.servers.reduce((total, { pid }) => total + cpuMs(pid), 0);
  const beforeMs = { servers: serversMs(), clients: fleet.cpuMs() };
  const { vendorKey } = triad;
  await fleet.connect({ modules, scheme, servers: triad.addresses(scheme), vendorKey, feature }, clients);
  const isServed = (await fleet.allHave(servedWithinMs)) !== undefined;
  const { missing, errors, longestMs, dials } = await fleet.tally();
  const elections = (await countElections(triad)) - before;
  const seconds = longestMs / 1_000;
  report.note(
    [
      `cold start ${`${scheme}:${clients}`.padEnd(9)}`,
      isServed ? `all served in ${shownNumber(seconds)} s` : `${missing} NOT SERVED after ${shownNumber(seconds)} s`,
      `${errors} errors`,
      `elections ${elections}`,
      `three servers ${shownNumber((serversMs() - beforeMs.servers) / 1_000)} s of CPU time, clients ${shownNumber((fleet.cpuMs() - beforeMs.clients) / 1_000)} s`,
      `${shownNumber(dials / clients)} connections a client`,
    ].join('   '),
  );
  const load = { clients, transport: scheme };
  report.add({
    of: 'triad',
    what: 'cold start: first connection → all have a seat',
    unit: 's',
    ...load,
    ...spread([isServed ? seconds : Number.POSITIVE_INFINITY]),
  });
  report.compare({ what: 'cold start: failed checkouts', ...load }, spread([errors]), { atMost: 0 });
  report.compare({ what: 'cold start: elections', unit: 'times', ...load }, spread([elections]), { atMost: 0 });
}

/** Measures the simultaneous first checkout of all clients, for each load. */
export async function measureColdStarts(
  peaks: readonly PeakLoad[],
  modules: ClientModules,
  report: Report,
): Promise<void> {
  for (const peak of peaks) await measureColdStart(peak, modules, report);
}

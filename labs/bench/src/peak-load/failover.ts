import { cpuMs, sharedMs } from '@lic/support/process-usage';
import { spread } from '@lic/support/quantiles';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { countElections } from '../failover/elections.ts';
import { type Report, shownNumber } from '../report/report.ts';
import { Fleet } from './fleet.ts';
import type { PeakLoad } from './loads.ts';
import type { ClientModules, Tally } from './messages.ts';

/** The number of clients that connect concurrently. With more, a slow answer would make them try another server. */
const connectingMax = 20;
/** The time limit for the whole fleet to connect. */
const connectedWithinMs = 600_000;
/** After this time, the clients that have not resumed are reported as missing. */
const backWithinMs = 180_000;
const feature = 'compare';

/** The recovery of a fleet after `kill -9` of the leader. */
export interface Recovery {
  /** The time until all clients had their seats again. Undefined if some never did. */
  readonly seconds: number | undefined;
  readonly tally: Tally;
  /** The number of new leaders since the kill. */
  readonly elections: number;
  /** CPU time of the two other servers, and of all clients. */
  readonly serverSeconds: number;
  readonly clientSeconds: number;
}

/** Starts a fresh triad, gives each client a seat, and kills the leader. */
export async function fillAndKill({ scheme, clients }: PeakLoad, modules: ClientModules): Promise<Recovery> {
  const seats = { name: feature, version: '12.0', count: clients };
  await using triad = await TriadUnderTest.start([seats], ['profile=lan'], scheme);
  const first = await triad.healthyLeader();
  using fleet = new Fleet(clients);
  const { vendorKey } = triad;
  await fleet.connect({ modules, scheme, servers: triad.addresses(scheme, first), vendorKey, feature }, connectingMax);
  if ((await fleet.allHave(connectedWithinMs)) === undefined) throw new Error('not all clients got a seat in time');

  const leader = await triad.healthyLeader();
  const others = triad.servers.filter(({ rank }) => rank !== leader);
  const serversMs = (): number => others.reduce((total, { pid }) => total + cpuMs(pid), 0);
  await fleet.watch();
  const before = { elections: await countElections(triad), serversMs: serversMs(), clientsMs: fleet.cpuMs() };
  const killedMs = sharedMs();
  triad.killServer(leader);
  const backMs = await fleet.allHave(backWithinMs);
  return {
    seconds: backMs === undefined ? undefined : (backMs - killedMs) / 1_000,
    serverSeconds: (serversMs() - before.serversMs) / 1_000,
    clientSeconds: (fleet.cpuMs() - before.clientsMs) / 1_000,
    elections: (await countElections(triad)) - before.elections,
    tally: await fleet.tally(),
  };
}

/** One line of details for tuning. */
export function shownRecovery({ scheme, clients }: PeakLoad, recovery: Recovery): string {
  const { seconds, tally, elections, serverSeconds, clientSeconds } = recovery;
  return [
    `peak load ${`${scheme}:${clients}`.padEnd(9)}`,
    seconds === undefined
      ? `${tally.missing} WITHOUT A SEAT after ${backWithinMs / 1_000} s`
      : `all back in ${shownNumber(seconds)} s`,
    `lost seats ${tally.lost}`,
    `elections ${elections}`,
    `two servers ${shownNumber(serverSeconds)} s of CPU time, clients ${shownNumber(clientSeconds)} s`,
    `${shownNumber(tally.dials / clients)} connections a client`,
    `longest wait ${shownNumber(tally.longestMs / 1_000)} s`,
  ].join('   ');
}

/** `kill -9` of the leader while every client holds a seat, for each load. */
export async function measurePeakFailovers(
  peaks: readonly PeakLoad[],
  modules: ClientModules,
  report: Report,
): Promise<void> {
  const recoveries: (readonly [PeakLoad, Recovery])[] = [];
  for (const peak of peaks) {
    const recovery = await fillAndKill(peak, modules);
    report.note(shownRecovery(peak, recovery));
    recoveries.push([peak, recovery]);
  }
  for (const [peak, recovery] of recoveries) compareWithGoals(peak, recovery, report);
}

function compareWithGoals({ scheme, clients, secondsMax }: PeakLoad, recovery: Recovery, report: Report): void {
  const load = { clients, transport: scheme };
  const { seconds = Number.POSITIVE_INFINITY, tally, elections, serverSeconds } = recovery;
  const took = { what: 'peak load: kill -9 → all seats resumed', unit: 's', ...load };
  if (secondsMax === undefined) report.add({ of: 'triad', ...took, ...spread([seconds]) });
  else report.compare(took, spread([seconds]), { atMost: secondsMax });
  report.compare({ what: 'peak load: lost seats', ...load }, spread([tally.lost]), { atMost: 0 });
  report.compare({ what: 'peak load: elections', unit: 'times', ...load }, spread([elections]), { atMost: 1 });
  const of = { of: 'triad', ...load };
  report.add({ ...of, what: 'peak load: CPU time of two servers', unit: 's', ...spread([serverSeconds]) });
  report.add({ ...of, what: 'peak load: connections a client', unit: '', ...spread([tally.dials / clients]) });
}

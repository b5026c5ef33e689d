import { cpuMs, sharedMs } from '@lic/support/process-usage';
import { spread } from '@lic/support/quantiles';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { sleep } from '@lic/support/waiting';
import { countElections } from '../failover/elections.ts';
import { type Report, shownNumber } from '../report/report.ts';
import { Fleet, type FleetLanguage, starterOf } from './fleet.ts';
import type { PeakLoad } from './loads.ts';
import type { ClientModules, Tally } from './messages.ts';
import { NewCheckouts } from './new-checkouts.ts';

/** The number of clients that connect concurrently. With more, a slow answer would make them try another server. */
const connectingMax = 20;
/** The time limit for the whole fleet to connect. */
const connectedWithinMs = 600_000;
/** After this time, the clients that have not resumed are reported as missing. */
const backWithinMs = 180_000;
const feature = 'compare';
/** The seats beside those of the fleet, for new checkouts. */
const spareSeats = 1_000;

/** The name of the figure in the report. */
export const slowestCheckout = 'peak load: the slowest new checkout';

/** The fleet of the part `peak-load`. */
export interface FleetPlan {
  readonly language: FleetLanguage;
  /** How long all clients hold their seats before the kill. */
  readonly restMs: number;
}

/** The recovery of a fleet after `kill -9` of the leader. */
export interface Recovery {
  /** The time until all clients had their seats again. Undefined if some never did. */
  readonly seconds: number | undefined;
  /** The time of each new client's checkout meanwhile. */
  readonly checkoutsMs: readonly number[];
  readonly tally: Tally;
  /** The number of new leaders since the kill. */
  readonly elections: number;
  /** CPU time of the two other servers, and of all clients. */
  readonly serverSeconds: number;
  readonly clientSeconds: number;
}

/** Starts a fresh triad, gives each client a seat, and kills the leader. */
export async function fillAndKill(
  { scheme, clients }: PeakLoad,
  plan: FleetPlan,
  modules: ClientModules,
): Promise<Recovery> {
  const seats = { name: feature, version: '12.0', count: clients + spareSeats };
  await using triad = await TriadUnderTest.start([seats], ['profile=lan'], scheme);
  const first = await triad.healthyLeader();
  using fleet = new Fleet(clients, await starterOf(plan.language));
  const { vendorKey } = triad;
  await fleet.connect({ modules, scheme, servers: triad.addresses(scheme, first), vendorKey, feature }, connectingMax);
  if ((await fleet.allHave(connectedWithinMs)) === undefined) throw new Error('not all clients got a seat in time');
  const newCheckouts = new NewCheckouts(triad, scheme, feature);
  // The first checkout of this process loads and compiles the client's code.
  await newCheckouts.measureOne();
  await sleep(plan.restMs);

  const leader = await triad.healthyLeader();
  const others = triad.servers.filter(({ rank }) => rank !== leader);
  const serversMs = (): number => others.reduce((total, { pid }) => total + cpuMs(pid), 0);
  const before = { elections: await countElections(triad), serversMs: serversMs(), clientsMs: fleet.cpuMs() };
  await fleet.watch();
  const killedMs = sharedMs();
  triad.killServer(leader);
  const back = fleet.allHave(backWithinMs);
  const checkoutsMs = await newCheckouts.measureUntil(back);
  const backMs = await back;
  return {
    seconds: backMs === undefined ? undefined : (backMs - killedMs) / 1_000,
    checkoutsMs,
    serverSeconds: (serversMs() - before.serversMs) / 1_000,
    clientSeconds: (fleet.cpuMs() - before.clientsMs) / 1_000,
    elections: (await countElections(triad)) - before.elections,
    tally: await fleet.tally(),
  };
}

/** One line of details for tuning. */
export function shownRecovery({ scheme, clients }: PeakLoad, recovery: Recovery): string {
  const { seconds, checkoutsMs, tally, elections, serverSeconds, clientSeconds } = recovery;
  return [
    `peak load ${`${scheme}:${clients}`.padEnd(9)}`,
    seconds === undefined
      ? `${tally.missing} WITHOUT A SEAT after ${backWithinMs / 1_000} s`
      : `all back in ${shownNumber(seconds)} s`,
    `${checkoutsMs.length} new checkouts, median ${shownNumber(spread(checkoutsMs).median)} ms`,
    `lost seats ${tally.lost}`,
    `elections ${elections}`,
    `two servers ${shownNumber(serverSeconds)} s of CPU time, clients ${shownNumber(clientSeconds)} s`,
    `${shownNumber(tally.dials / clients)} connections a client`,
    `longest wait ${shownNumber(tally.longestMs / 1_000)} s`,
  ].join('   ');
}

/** `kill -9` of the leader while every client holds a seat, for each load. */
export async function measurePeakFailovers(
  { peakLoads, fleet }: { readonly peakLoads: readonly PeakLoad[]; readonly fleet: FleetPlan },
  modules: ClientModules,
  report: Report,
): Promise<void> {
  const recoveries: (readonly [PeakLoad, Recovery])[] = [];
  for (const peak of peakLoads) {
    const recovery = await fillAndKill(peak, fleet, modules);
    report.note(shownRecovery(peak, recovery));
    recoveries.push([peak, recovery]);
  }
  for (const [peak, recovery] of recoveries) compareWithGoals(peak, recovery, report);
}

function compareWithGoals({ scheme, clients, checkoutSecondsMax }: PeakLoad, recovery: Recovery, report: Report): void {
  const load = { clients, transport: scheme };
  const { seconds = Number.POSITIVE_INFINITY, tally, elections, serverSeconds } = recovery;
  const slowest = { what: slowestCheckout, unit: 's', ...load };
  const slowestSeconds = spread([Math.max(...recovery.checkoutsMs) / 1_000]);
  if (checkoutSecondsMax === undefined) report.add({ of: 'triad', ...slowest, ...slowestSeconds });
  else report.compare(slowest, slowestSeconds, { atMost: checkoutSecondsMax });
  report.compare({ what: 'peak load: lost seats', ...load }, spread([tally.lost]), { atMost: 0 });
  report.compare({ what: 'peak load: elections', unit: 'times', ...load }, spread([elections]), { atMost: 1 });
  const of = { of: 'triad', ...load };
  report.add({ ...of, what: 'peak load: kill -9 → all seats resumed', unit: 's', ...spread([seconds]) });
  report.add({ ...of, what: 'peak load: CPU time of two servers', unit: 's', ...spread([serverSeconds]) });
  report.add({ ...of, what: 'peak load: connections a client', unit: '', ...spread([tally.dials / clients]) });
}

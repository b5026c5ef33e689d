import type { Client } from '@lic/client';
import { HostingVendor } from '@lic/support/hosting-vendor';
import { askHttp } from '@lic/support/http-client';
import { cpuMs, peakResidentBytes, residentBytes } from '@lic/support/process-usage';
import { spread } from '@lic/support/quantiles';
import { sleep, until } from '@lic/support/waiting';
import { type Report, shownNumber } from '../report/report.ts';
import { checkoutMs, clientOf, connectHolders, feature, firstSeatMs, type Route } from './clients.ts';
import { alternate, reportPairs } from './comparison.ts';
import { type Access, fillDirectory, generateCustomers } from './customers.ts';
import { startOwnServer } from './own-server.ts';

/** The sizes of the parts `hosting` and `hosting-failover`. */
export interface HostingPlan {
  readonly customers: number;
  /** How many of them have two holders each. */
  readonly awake: number;
  /** How long the CPU time at rest is measured. */
  readonly restMs: number;
  readonly rounds: number;
  /** In each round, for each side of a comparison. Those of all rounds must fit into a customer's burst of messages. */
  readonly checkouts: number;
  readonly wakeUps: number;
  /** The feature's own lease in `hosting-failover`. Default: the five minutes of hosted seats. */
  readonly leaseSeconds?: number | undefined;
}

/** The names of the figures in the report. Those of a comparison are its two sides and their ratio. */
export const hostingFigures = {
  memory: 'hosting: memory at rest',
  peakMemory: 'hosting: peak memory',
  core: 'hosting: share of a CPU at rest',
  checkout: ['a hosted checkout', 'a checkout on an own server', 'a hosted checkout ÷ one on an own server'],
  firstSeat: ['a first seat, asleep', 'a first seat, awake', 'a first seat, asleep ÷ awake'],
} as const;

const features = [feature];

/** Measures one `lic hosting serve` with many customers, beside a single server of one's own. */
export async function measureHosting(plan: HostingPlan, report: Report): Promise<void> {
  const { customers, awake, rounds, wakeUps } = plan;
  await using vendor = await HostingVendor.start(features);
  const served = awake + rounds * wakeUps;
  const accesses = await generateCustomers(vendor, customers, served);
  const routeOf = (access: Access): Route => ({ servers: [vendor.address], vendorKey: vendor.vendorKey, access });
  const sleepers = accesses.slice(0, served - awake).map(routeOf);
  const busy = accesses.slice(served - awake).map(routeOf);

  for (const route of sleepers) await firstSeatMs(route);
  const holders: Client[] = [];
  try {
    const seats = await connectHolders(busy, holders);
    await untilAwake(vendor, awake);
    fillDirectory(vendor, customers, served);
    report.note(`hosting        ${shownNumber(customers)} customers, of whom ${shownNumber(awake)} are awake`);
    await measureRest(vendor, plan, report);
    await compareCheckouts(vendor, busy[0]!, plan, report);
    // The goal leaves the pull out. It now fails immediately, and the stored answer applies.
    await vendor.stopOffice();
    await compareFirstSeats(sleepers, busy, plan, report);
    if (seats.some(({ grant }) => !grant.holds)) throw new Error('A holder has lost its seat.');
  } finally {
    await Promise.all(holders.map((holder) => holder.close()));
  }
}

async function untilAwake({ monitoringUrl }: HostingVendor, count: number): Promise<void> {
  await until(`exactly ${count} customers are awake`, async () => {
    const { body } = await askHttp(`${monitoringUrl}/metrics`);
    return String(body).includes(`\nlic_hosting_awake_customers ${count}\n`);
  });
}

async function measureRest({ hostingPid: pid }: HostingVendor, { restMs }: HostingPlan, report: Report): Promise<void> {
  const beforeMs = cpuMs(pid);
  await sleep(restMs);
  report.compare({ what: hostingFigures.core }, spread([(cpuMs(pid) - beforeMs) / restMs]), { atMost: 0.25 });
  report.compare({ what: hostingFigures.memory, unit: 'MB' }, spread([residentBytes(pid) / 1e6]), { atMost: 1_200 });
  report.add({ of: 'hosting', what: hostingFigures.peakMemory, unit: 'MB', ...spread([peakResidentBytes(pid) / 1e6]) });
}

async function compareCheckouts(vendor: HostingVendor, route: Route, plan: HostingPlan, report: Report): Promise<void> {
  await using server = await startOwnServer(vendor.directory, features);
  await using own = clientOf({ servers: server.servers, vendorKey: server.vendorKey }, 'cem');
  await using hosted = clientOf(route, 'cem');
  // The hosting process has compiled its code during the set-up, and the new server must catch up.
  for (let turn = 0; turn < plan.rounds * plan.checkouts; turn++) await checkoutMs(own);
  await checkoutMs(hosted);
  const sides = [() => checkoutMs(hosted), () => checkoutMs(own)] as const;
  reportPairs(hostingFigures.checkout, await alternate(sides, plan.rounds, plan.checkouts), 1.5, report);
}

async function compareFirstSeats(
  sleepers: readonly Route[],
  busy: readonly Route[],
  { rounds, wakeUps }: HostingPlan,
  report: Report,
): Promise<void> {
  const sides = [
    (turn: number) => firstSeatMs(sleepers[turn]!),
    (turn: number) => firstSeatMs(busy.at(-1 - turn)!),
  ] as const;
  reportPairs(hostingFigures.firstSeat, await alternate(sides, rounds, wakeUps), 3, report);
}

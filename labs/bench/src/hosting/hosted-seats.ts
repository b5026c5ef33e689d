import { type Client, type ClientOptions, createClient, type Grant } from '@lic/client';
import { HostingVendor } from '@lic/support/hosting-vendor';
import { askHttp } from '@lic/support/http-client';
import { cpuMs, peakResidentBytes, residentBytes } from '@lic/support/process-usage';
import { quantile, spread } from '@lic/support/quantiles';
import { sleep, until } from '@lic/support/waiting';
import { tls } from '@lic/transport-tcp';
import { type Report, shownNumber } from '../report/report.ts';
import { type Access, fillDirectory, generateCustomers } from './customers.ts';
import { startOwnServer } from './own-server.ts';

/** The sizes of the part `hosting`. */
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
}

/** The names of the figures in the report. Those of a comparison are its two sides and their ratio. */
export const hostingFigures = {
  memory: 'hosting: memory at rest',
  peakMemory: 'hosting: peak memory',
  core: 'hosting: share of a CPU at rest',
  checkout: ['a hosted checkout', 'a checkout on an own server', 'a hosted checkout ÷ one on an own server'],
  firstSeat: ['a first seat, asleep', 'a first seat, awake', 'a first seat, asleep ÷ awake'],
} as const;

const features = [{ name: 'compare', version: '12.0', count: 5 }];
const connectingMax = 20;
/** The process limits its pulls, so a customer's first start may have to wait. */
const patience = { controlWaitMs: 30_000, connectTimeoutMs: 30_000 };

type Route = Pick<ClientOptions, 'servers' | 'access'> & { readonly vendorKey: string };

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
    const grants = await connectHolders(busy, holders);
    await untilAwake(vendor, awake);
    fillDirectory(vendor, customers, served);
    report.note(`hosting        ${shownNumber(customers)} customers, of whom ${shownNumber(awake)} are awake`);
    await measureRest(vendor, plan, report);
    await compareCheckouts(vendor, busy[0]!, plan, report);
    // The goal leaves the pull out. It now fails at once, and the stored answer applies.
    await vendor.stopOffice();
    await compareFirstSeats(sleepers, busy, plan, report);
    if (grants.some(({ holds }) => !holds)) throw new Error('A holder has lost its seat.');
  } finally {
    await Promise.all(holders.map((holder) => holder.close()));
  }
}

function clientOf(route: Route, user: string): Client {
  return createClient({ ...route, ...patience, transports: [tls()], identity: { user, host: 'bench' } });
}

async function connectHolders(routes: readonly Route[], holders: Client[]): Promise<Grant[]> {
  const grants: Grant[] = [];
  const queue = routes.values();
  const connect = async (): Promise<void> => {
    for (const route of queue)
      for (const user of ['ann', 'bob']) {
        const holder = clientOf(route, user);
        holders.push(holder);
        grants.push(await holder.checkout('compare'));
      }
  };
  await Promise.all(Array.from({ length: connectingMax }, connect));
  return grants;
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

async function checkoutMs(client: Client): Promise<number> {
  const beganMs = performance.now();
  const grant = await client.checkout('compare');
  const tookMs = performance.now() - beganMs;
  await grant.checkin();
  return tookMs;
}

/** The time of a new client's checkout, which includes its connection and its session. */
async function firstSeatMs(route: Route): Promise<number> {
  await using client = clientOf(route, 'dan');
  return await checkoutMs(client);
}

type Side = (turn: number) => Promise<number>;
type Pair = readonly [number, number];

/** Lets two sides take turns, and returns their medians in each round. */
async function alternate([first, second]: readonly [Side, Side], rounds: number, turns: number): Promise<Pair[]> {
  const medians: Pair[] = [];
  for (let round = 0; round < rounds; round++) {
    const firstMs: number[] = [];
    const secondMs: number[] = [];
    for (let turn = round * turns; turn < (round + 1) * turns; turn++) {
      firstMs.push(await first(turn));
      secondMs.push(await second(turn));
    }
    medians.push([quantile(firstMs, 0.5), quantile(secondMs, 0.5)]);
  }
  return medians;
}

function reportPairs(
  names: readonly [string, string, string],
  pairs: readonly Pair[],
  atMost: number,
  report: Report,
): void {
  for (const side of [0, 1] as const)
    report.add({ of: 'hosting', what: names[side], unit: 'ms', ...spread(pairs.map((pair) => pair[side])) });
  report.compare({ what: names[2] }, spread(pairs.map(([first, second]) => first / second)), { atMost });
}

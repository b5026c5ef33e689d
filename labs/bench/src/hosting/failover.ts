import type { Client } from '@lic/client';
import { HostingCluster, type HostingProcess } from '@lic/support/hosting-cluster';
import { cpuMs } from '@lic/support/process-usage';
import { spread } from '@lic/support/quantiles';
import { runLic } from '@lic/support/run-lic';
import { sleep, until } from '@lic/support/waiting';
import { startTriad } from '../build.ts';
import { triadClient } from '../contenders/triad.ts';
import { type Report, shownNumber } from '../report/report.ts';
import { checkoutMs, clientOf, connectHolders, feature, firstSeatMs, type Route, type Seat } from './clients.ts';
import { alternate, reportPairs } from './comparison.ts';
import { type Access, fillDirectory, generateCustomers } from './customers.ts';
import type { HostingPlan } from './hosted-seats.ts';

/** The names of the figures in the report. Those of the comparison are its two sides and their ratio. */
export const hostingFailoverFigures = {
  checkout: [
    'a checkout on PostgreSQL',
    'a checkout on an own triad',
    'a checkout on PostgreSQL ÷ one on an own triad',
  ],
  firstCheckout: 'kill -9: until the first new checkout',
  slowestCheckout: 'kill -9: the slowest new checkout',
  allBack: 'kill -9: until all holders are back',
  lost: 'kill -9: holders that have lost their seats',
} as const;

/** The pause between two new checkouts after the kill. */
const probeEveryMs = 500;
const returnMsMax = 120_000;

/** Measures two hosting processes on PostgreSQL behind HAProxy: a checkout, and what follows `kill -9` of one. */
export async function measureHostingFailover(plan: HostingPlan, report: Report): Promise<void> {
  const { customers, awake, leaseSeconds } = plan;
  const features = [{ ...feature, ...(leaseSeconds !== undefined && { leaseSeconds }) }];
  await using cluster = await HostingCluster.prepare({ features, hasStandbys: true, settings: { fsync: 'on' } });
  const accesses = await fill(cluster, plan);
  await cluster.serve();
  const { vendorKey } = cluster.vendor;
  const routes = accesses.map((access): Route => ({ servers: cluster.addressesOf(access), vendorKey, access }));

  const holders: Client[] = [];
  try {
    const watch = new HolderWatch(await connectHolders(routes, holders));
    report.note(`hosting        ${shownNumber(customers)} customers, of whom ${shownNumber(awake)} are awake`);
    await compareCheckouts(routes[0]!, plan, report);
    await measureKill(cluster, watch, report);
  } finally {
    await Promise.all(holders.map((holder) => holder.close()));
  }
}

/** Gives the office all customers, and the database those who sleep. Returns the accesses of the others. */
async function fill({ vendor, data }: HostingCluster, { customers, awake }: HostingPlan): Promise<Access[]> {
  const accesses = await generateCustomers(vendor, customers, awake);
  await vendor.startHosting();
  await firstSeatMs({ servers: [vendor.address], vendorKey: vendor.vendorKey, access: accesses[0]! });
  await vendor.stopHosting();
  fillDirectory(vendor, customers, awake);
  const { code, stdout, stderr } = await runLic(['hosting', 'copy', vendor.data, data, '--move']);
  if (code !== 0) throw new Error(`lic hosting copy has failed: ${stdout}${stderr}`);
  return accesses;
}

async function compareCheckouts(route: Route, { rounds, checkouts }: HostingPlan, report: Report): Promise<void> {
  await using triad = await startTriad(undefined, { scheme: 'tls' });
  await using own = triadClient(triad, 'cem');
  await using hosted = clientOf(route, 'cem');
  // The hosting processes have compiled their code during the set-up, and the new servers must catch up.
  for (let turn = 0; turn < rounds * checkouts; turn++) await checkoutMs(own);
  await checkoutMs(hosted);
  const sides = [() => checkoutMs(hosted), () => checkoutMs(own)] as const;
  reportPairs(hostingFailoverFigures.checkout, await alternate(sides, rounds, checkouts), 2, report);
}

async function measureKill(cluster: HostingCluster, watch: HolderWatch, report: Report): Promise<void> {
  const { victim, survivor, sessions } = await chooseVictim(cluster);
  const cpuBeforeMs = cpuMs(survivor.child.pid);
  const killedMs = performance.now();
  victim.child.signal('SIGKILL');

  // Only their lost connections show which customers the process had.
  await until('a holder notices the kill', () => watch.away.size > 0);
  const probes: Promise<Probe>[] = [];
  while (watch.away.size > 0 && performance.now() - killedMs < returnMsMax) {
    const route = watch.routeToProbe();
    if (route !== undefined) probes.push(probe(route));
    await sleep(probeEveryMs);
  }
  const probed = await Promise.all(probes);
  const survivorMs = cpuMs(survivor.child.pid) - cpuBeforeMs;

  const { firstCheckout, slowestCheckout, allBack, lost } = hostingFailoverFigures;
  const inSeconds = (what: string, ms: number, atMost: number): void =>
    report.compare({ what, unit: 's' }, spread([ms / 1_000]), { atMost });
  report.note(`hosting        the killed process had ${sessions} holders, and ${watch.moved.size} have reconnected`);
  inSeconds(firstCheckout, Math.min(...probed.map(({ endedMs }) => endedMs)) - killedMs, 5);
  inSeconds(slowestCheckout, Math.max(...probed.map(({ tookMs }) => tookMs)), 2);
  report.add({ of: 'hosting', what: allBack, unit: 's', ...spread([(watch.allBackMs - killedMs) / 1_000]) });
  report.compare({ what: lost }, spread([watch.lost.size]), { atMost: 0 });
  report.add({ of: 'hosting', what: "the other process's CPU time meanwhile", unit: 'ms', ...spread([survivorMs]) });
}

/** The process with more sessions is killed. */
async function chooseVictim({ processes }: HostingCluster) {
  const count = async (process: HostingProcess) => ({
    process,
    sessions: await process.metric('lic_hosting_sessions'),
  });
  const [busier, other] = (await Promise.all(processes.map(count))).sort((a, b) => b.sessions - a.sessions);
  if (busier === undefined || other === undefined) throw new Error('The cluster needs two processes.');
  return { victim: busier.process, survivor: other.process, sessions: busier.sessions };
}

/** A new client's checkout. Both times are infinite if it has failed. */
interface Probe {
  readonly tookMs: number;
  readonly endedMs: number;
}

async function probe(route: Route): Promise<Probe> {
  const beganMs = performance.now();
  const tookMs = await firstSeatMs(route).catch(() => Number.POSITIVE_INFINITY);
  return { tookMs, endedMs: beganMs + tookMs };
}

/** Follows the events of all seats. */
class HolderWatch {
  /** The seats whose holders have no server now, those whose holders have had none, and those that were lost. */
  readonly away = new Set<Seat>();
  readonly moved = new Set<Seat>();
  readonly lost = new Set<Seat>();
  /** The customers whose servers a holder or a new checkout has woken since. */
  readonly #woken = new Set<Route>();
  #lastReturnMs = 0;

  constructor(seats: readonly Seat[]) {
    for (const seat of seats) {
      seat.grant.on('reconnecting', () => {
        this.away.add(seat);
        this.moved.add(seat);
      });
      seat.grant.on('resumed', () => {
        if (this.away.delete(seat)) this.#lastReturnMs = performance.now();
        this.#woken.add(seat.route);
      });
      seat.grant.on('lost', () => this.lost.add(seat));
      seat.grant.on('ended', () => {
        this.lost.add(seat);
        this.away.delete(seat);
      });
    }
  }

  /** When the last holder returned; infinite while one is away. */
  get allBackMs(): number {
    return this.away.size > 0 ? Number.POSITIVE_INFINITY : this.#lastReturnMs;
  }

  /** A customer of the killed process that nobody has woken yet, so that its checkout includes the takeover. */
  routeToProbe(): Route | undefined {
    const route = [...this.away].findLast((seat) => !this.#woken.has(seat.route))?.route;
    if (route !== undefined) this.#woken.add(route);
    return route;
  }
}

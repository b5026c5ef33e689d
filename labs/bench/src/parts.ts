import { startLocalCluster } from '@lic/consensus-etcd/local-cluster';
import { runtime } from '@lic/runtime';
import { whyNoHostingCluster } from '@lic/support/hosting-cluster';
import { quantile, shownMs, spread } from '@lic/support/quantiles';
import { startTriad } from './build.ts';
import { clientFeature, measureClients } from './clients/client-costs.ts';
import { measureWorkers } from './clients/many-workers.ts';
import { measureRecipes } from './clients/recipe-costs.ts';
import { etcdContender } from './contenders/etcd.ts';
import { floorContender } from './contenders/floor.ts';
import { floorWithLedgerContender } from './contenders/floor-with-ledger.ts';
import { ThreeProcesses } from './contenders/three-processes.ts';
import { triadContender } from './contenders/triad.ts';
import { countElectionsUnderLoss, lossyLink, measureBetweenRegions, whyNoDelay } from './failover/between-regions.ts';
import { measureFailovers, measureFreezes } from './failover/failovers.ts';
import { measureHandovers } from './failover/handovers.ts';
import { etcdDefaults, loopback, regions, tunings } from './failover/networks.ts';
import { reportFailovers, reportFreezes } from './failover/report.ts';
import { measureFloods } from './flood/flood.ts';
import { floodKinds } from './flood/kinds.ts';
import { measureDisk } from './floor/disk-rate.ts';
import { measureHostingFailover } from './hosting/failover.ts';
import { measureHosting } from './hosting/hosted-seats.ts';
import { measureFirstCheckouts } from './jobs/first-checkouts.ts';
import { measureShortJobs } from './jobs/short-jobs.ts';
import { measureLargeSite } from './large-site/large-site.ts';
import { measureLedgerCosts } from './ledger/report.ts';
import { measureActivations } from './office/activations.ts';
import { measureOffice } from './office/office-costs.ts';
import { measureColdStarts } from './peak-load/cold-start.ts';
import { measurePeakFailovers } from './peak-load/failover.ts';
import type { ClientModules } from './peak-load/messages.ts';
import type { Plan } from './plans.ts';
import { measureQueues } from './queues/report.ts';
import type { Report } from './report/report.ts';
import { measureSaturation } from './saturation/saturated-service.ts';
import { measureIdleCore, measureIdleMemory } from './scale/idle-clients.ts';
import { measureService } from './scale/large-service.ts';
import { measureManyGrants } from './scale/million-grants.ts';
import { measureNewVersions } from './scale/new-version.ts';
import { measureUnitCosts } from './scale/unit-costs.ts';
import { measureLogStore, measureOnEtcd } from './throughput/log-backends.ts';
import { measureThroughput } from './throughput/throughput.ts';
import { measureUsageReports } from './usage/usage-reports.ts';

/** A part of the benchmark that can run alone. */
type Part = (plan: Plan, report: Report, client: ClientModules) => Promise<void>;

const startTlsTriad = () => startTriad(undefined, { scheme: 'tls' });
const startEtcd = () => startLocalCluster({ runtime, ...etcdDefaults });

/** The parts by their names. */
export const parts: Readonly<Record<string, Part>> = {
  disk: async ({ seconds }, report) => {
    const { perSecond, latenciesMs } = await measureDisk(seconds);
    report.note(
      `disk         ${Math.round(perSecond)} sequential fdatasync/s of 1 KiB   p50 ${shownMs(quantile(latenciesMs, 0.5))}   p99 ${shownMs(quantile(latenciesMs, 0.99))}`,
    );
  },
  log: ({ seconds }, report) => measureLogStore(seconds, report),
  throughput: async ({ throughput }, report) => {
    await using floor = await ThreeProcesses.start('floor');
    await using withLedger = await ThreeProcesses.start('floor-with-ledger');
    await using cluster = await startEtcd();
    await using secure = await startTlsTriad();
    await using plain = await startTriad();
    const contenders = [
      floorContender(floor),
      floorWithLedgerContender(withLedger),
      etcdContender(cluster),
      triadContender(secure, 'tls'),
      triadContender(plain, 'tcp'),
      triadContender(plain, 'ws'),
    ];
    await measureThroughput(contenders, throughput, report);
  },
  'on-etcd': async ({ seconds, kills }, report) => {
    await using cluster = await startEtcd();
    await measureOnEtcd(cluster, seconds, kills, report);
  },
  kills: async ({ kills, freezes }, report) =>
    reportFailovers(loopback, await measureFailovers(loopback, { kills, freezes }), report),
  regions: async ({ regions: rounds }, report) => {
    const missing = whyNoDelay();
    if (missing === undefined) reportFailovers(regions, await measureBetweenRegions(rounds), report);
    else report.note(`regions      left out: ${missing}`);
  },
  'packet-loss': async ({ lossSeconds }, report) => {
    const missing = whyNoDelay();
    if (missing !== undefined) return report.note(`packet-loss  left out: ${missing}`);
    const what = `elections in ${lossSeconds} s with ${lossyLink.lossPercent} % packet loss`;
    report.compare({ what }, spread([await countElectionsUnderLoss(lossSeconds)]), { atMost: 0 });
  },
  freezes: async ({ freezes }, report) => {
    for (const tuning of tunings) reportFreezes(tuning, await measureFreezes(tuning, freezes), report);
  },
  handovers: async ({ handovers }, report) => {
    for (const start of [startTlsTriad, startTriad]) {
      await using triad = await start();
      await measureHandovers(triad, handovers, report);
    }
  },
  idle: async ({ idle: { clients, cpu } }, report) => {
    for (const scheme of ['tls', 'tcp', 'ws'] as const) {
      await measureIdleMemory(scheme, clients, report);
      if (cpu) await measureIdleCore(scheme, clients, report);
    }
  },
  sizing: ({ sizing }, report) => measureUnitCosts(sizing, report),
  'peak-load': (plan, report, client) => measurePeakFailovers(plan, client, report),
  'cold-start': ({ coldStarts }, report, client) => measureColdStarts(coldStarts, client, report),
  flood: ({ flood }, report) => measureFloods(floodKinds.slice(0, flood.kinds), flood.rounds, report),
  grants: ({ grants }, report) => measureManyGrants(grants.count, grants.snapshots, report),
  'new-version': ({ newVersion }, report) => measureNewVersions(newVersion, report),
  jobs: async ({ jobs }, report) => {
    await using triad = await startTriad();
    await measureShortJobs(triad, jobs.rounds, report);
    for (const line of await measureFirstCheckouts(triad, jobs.firstCheckouts)) report.note(line);
  },
  clients: async ({ clients }, report) => {
    await using triad = await startTriad(undefined, { scheme: 'tls', features: [clientFeature] });
    await measureClients(triad, clients, report);
    await measureRecipes(triad, clients, report);
  },
  workers: async ({ workers }, report) => {
    await using triad = await startTlsTriad();
    await measureWorkers(triad, workers, report);
  },
  saturation: ({ saturation }, report) => measureSaturation(saturation, report),
  queues: ({ queues }, report) => measureQueues(queues, report),
  service: ({ service }, report) => measureService(service, report),
  ledger: ({ ledger }, report) => measureLedgerCosts(ledger, report),
  usage: ({ usage }, report) => measureUsageReports(usage, report),
  'large-site': ({ largeSite }, report) => measureLargeSite(largeSite, report),
  office: ({ office }, report) => measureOffice(office, report),
  activations: ({ office }, report) => measureActivations(office, report),
  hosting: ({ hosting }, report) => measureHosting(hosting, report),
  'hosting-failover': async ({ hosting }, report) => {
    if (whyNoHostingCluster === undefined) await measureHostingFailover(hosting, report);
    else report.note(`hosting-failover left out: ${whyNoHostingCluster}`);
  },
};

import { sleep } from '@lic/support/waiting';
import { type Build, builtModule, startTriad } from '../build.ts';
import type { Transport } from '../contenders/contender.ts';
import { triadContender } from '../contenders/triad.ts';
import { addressOrderOf } from '../failover/address-order.ts';
import { measureBuildBetweenRegions } from '../failover/between-regions.ts';
import { handOver } from '../failover/handovers.ts';
import { freezeLeader, killLeader, warmUpMs } from '../failover/lost-leader.ts';
import { firstCheckoutMs, withoutPrimary, withUnreachablePrimary } from '../jobs/first-checkouts.ts';
import { importCpuMs } from '../jobs/import-cost.ts';
import { costOfJob } from '../jobs/short-jobs.ts';
import { measureLedger, rulesOfPolicy } from '../ledger/report.ts';
import { idleKilobytes } from '../scale/idle-clients.ts';
import { p99OfSnapshots, restartSeconds, startWithManyGrants } from '../scale/million-grants.ts';
import { closedLoop } from '../throughput/loads.ts';
import type { Measurement } from './alternation.ts';

/** Short rounds, since the speed of a shared machine changes within seconds. */
const loadSeconds = 0.25;
const loadRounds = 16;
/** V8 recompiles code during the first tens of thousands of commands. */
const warmUpSeconds = 2;

/** `length` multiplies the number of rounds. */
type Measure = (build: Build, length: number) => Measurement;

/** The measurements that compare two builds, by the name of their part. */
export const measurements: Readonly<Record<string, Measure>> = {
  // Processes of the same build differ by some percent, so they are started several times.
  async *throughput(build, length) {
    for (let start = 0; start < 3 * length; start++) {
      yield* throughputRounds(build, ['tls']);
      yield* throughputRounds(build, ['tcp', 'ws']);
    }
  },
  async *kills(build, length) {
    await using triad = await startTriad(build, { scheme: 'tls' });
    await sleep(warmUpMs);
    yield [];
    for (let round = 0; round < 15 * length; round++) {
      const value = await killLeader(triad, build, addressOrderOf(round));
      // The restart of the server must not fall into the other build's round.
      await triad.healthyLeader();
      await sleep(warmUpMs);
      yield [{ what: 'kill -9 → next checkout', transport: 'tls', unit: 'ms', value }];
    }
  },
  // Each turn has its own process, because only a new process can enter the delayed network.
  async *regions({ directory }, length) {
    const faults = [
      ['kills', 'kill -9'],
      ['freezes', 'silent cut'],
    ] as const;
    for (let turn = 0; turn < 5 * length; turn++) {
      const all = await measureBuildBetweenRegions(directory, { kills: 2, freezes: 2 });
      yield all.flatMap((failovers) =>
        faults.flatMap(([fault, name]) =>
          failovers[fault].map((value, round) => ({
            what: `regions: ${name}, addresses ${addressOrderOf(round)}`,
            unit: 'ms',
            value,
          })),
        ),
      );
    }
  },
  async *handovers(build, length) {
    await using triad = await startTriad(build, { scheme: 'tls' });
    yield [];
    for (let round = 0; round < 20 * length; round++) {
      yield [
        {
          what: 'planned handover, longest wait',
          transport: 'tls',
          unit: 'ms',
          value: (await handOver(triad, build)).waitMs,
        },
      ];
      const value = await freezeLeader(triad, build, addressOrderOf(round));
      await triad.healthyLeader();
      yield [{ what: 'silent cut → next command', transport: 'tls', unit: 'ms', value }];
    }
  },
  async *idle(build, length) {
    const clients = 2_000;
    for (let round = 0; round < 5 * length; round++)
      for (const transport of ['tcp', 'ws', 'tls'] as const) {
        const value = await idleKilobytes(transport, clients, build);
        yield [{ what: 'memory of an idle client', unit: 'KB', clients, transport, value }];
      }
  },
  async *grants(build, length) {
    const grants = 1_000_000;
    const planted = await startWithManyGrants(grants, build);
    await using triad = planted.triad;
    yield [{ what: 'snapshot of 1,000,000 grants', unit: 'bytes each', value: planted.snapshotBytes / grants }];
    for (let round = 0; round < 5 * length; round++) {
      const value = await restartSeconds(triad, build);
      await triad.healthyLeader();
      yield [{ what: 'power cut → next checkout', unit: 's', value }];
    }
    for (let round = 0; round < length; round++)
      yield [
        { what: 'p99 while a snapshot is taken', unit: 'ms', value: (await p99OfSnapshots(triad, 1, build)).duringMs },
      ];
  },
  async *jobs(build, length) {
    await using triad = await startTriad(build);
    const rounds = 8 * length;
    for (let round = 0; round < rounds; round++)
      yield [{ what: 'short job', unit: 'ms', value: (await costOfJob(triad, build)).elapsedMs }];
    const dropping = await withUnreachablePrimary(triad, build);
    for (let round = 0; round < rounds; round++)
      yield [
        { what: 'first checkout through a stand-by', unit: 'ms', value: await firstCheckoutMs(triad, dropping, build) },
      ];
    using _ = await withoutPrimary(triad);
    for (let round = 0; round < rounds; round++)
      yield [
        {
          what: 'first checkout without the primary',
          unit: 'ms',
          value: await firstCheckoutMs(triad, build.tcp(), build),
        },
      ];
  },
  async *import({ directory }, length) {
    const client = [builtModule(directory, 'client'), builtModule(directory, 'transport-tcp')];
    const all = [...client, builtModule(directory, 'transport-ws', 'node')];
    for (let round = 0; round < 10 * length; round++)
      yield [
        { what: 'import of client and TLS, CPU time', unit: 'ms', value: await importCpuMs(client) },
        { what: 'import of "lic", CPU time', unit: 'ms', value: await importCpuMs(all) },
      ];
  },
  async *ledger(build, length) {
    for (let round = 0; round < 8 * length; round++)
      for (const rules of [0, rulesOfPolicy]) {
        const cost = await measureLedger(100_000, rules, build);
        const of = rules === 0 ? 'ledger' : 'ledger with rules';
        yield [
          { what: `${of}: commands`, unit: '/s', value: cost.commandsPerSecond, isMoreBetter: true },
          { what: `${of}: denials`, unit: '/s', value: cost.denialsPerSecond, isMoreBetter: true },
          { what: `${of}: heap of a grant`, unit: 'bytes', value: cost.heapBytesPerGrant },
        ];
      }
  },
};

async function* throughputRounds(build: Build, transports: readonly Transport[]): Measurement {
  await using triad = await startTriad(build, transports.includes('tls') ? { scheme: 'tls' } : {});
  const groups = [];
  for (const transport of transports) {
    const contender = triadContender(triad, transport, build);
    const all = await Promise.all(Array.from({ length: 64 }, () => contender.connect()));
    groups.push({ transport, all });
  }
  const loads = groups.flatMap(({ transport, all }) => [1, 64].map((clients) => ({ transport, clients, all })));
  for (const { clients, all } of loads) await closedLoop(all.slice(0, clients), warmUpSeconds);
  yield [];
  for (let round = 0; round < loadRounds; round++)
    for (const { all, ...load } of loads) {
      const { perSecond, p50Ms, p99Ms, clientUs } = await closedLoop(all.slice(0, load.clients), loadSeconds);
      yield [
        { ...load, what: 'commands', unit: '/s', value: perSecond, isMoreBetter: true },
        { ...load, what: 'p50', unit: 'ms', value: p50Ms },
        { ...load, what: 'p99', unit: 'ms', value: p99Ms },
        { ...load, what: 'CPU time of a client', unit: 'µs', value: clientUs },
      ];
    }
  await Promise.all(groups.flatMap(({ all }) => all.map((client) => client.close())));
}

import { fileLogStore } from '@lic/consensus';
import type { LocalCluster } from '@lic/consensus-etcd/local-cluster';
import { spread } from '@lic/support/quantiles';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { startTriad } from '../build.ts';
import type { Contender } from '../contenders/contender.ts';
import { etcdContender } from '../contenders/etcd.ts';
import { triadContender } from '../contenders/triad.ts';
import { killLeader } from '../failover/lost-leader.ts';
import type { Report } from '../report/report.ts';
import { closedLoop } from './loads.ts';

const record = Buffer.alloc(1_024, 'x');

/** Measures the durable log alone: the rate of 1 KiB records, and the time to open the resulting log. */
export async function measureLogStore(seconds: number, report: Report): Promise<void> {
  await using directory = await TemporaryDirectory.make();
  const store = fileLogStore({ directory: directory.path });
  await store.open();
  let index = 0;
  const commit = () => store.write({ entries: [{ index: ++index, term: 1, kind: 'command', data: record }] });
  await measureRates('log', { connect: async () => ({ commit, close: async () => {} }) }, seconds, report);
  await store.close();
  const startedMs = performance.now();
  await store.open();
  report.add({ of: 'log', what: `opening ${index} records`, unit: 'ms', ...spread([performance.now() - startedMs]) });
  await store.close();
}

/** Measures a triad whose log is in etcd: its rate beside that of bare puts, and its failover. */
export async function measureOnEtcd(
  cluster: LocalCluster,
  seconds: number,
  kills: number,
  report: Report,
): Promise<void> {
  const settings = [`consensus=${JSON.stringify({ kind: 'etcd', endpoints: cluster.endpoints })}`];
  await using triad = await startTriad(undefined, { scheme: 'tls', settings });
  await measureRates('etcd', etcdContender(cluster), seconds, report);
  await measureRates('triad on etcd', triadContender(triad, 'tls'), seconds, report);
  const samples: number[] = [];
  while (samples.length < kills) samples.push(await killLeader(triad));
  report.add({ of: 'triad on etcd', what: 'kill -9 → next command', unit: 'ms', ...spread(samples) });
}

async function measureRates(
  of: string,
  contender: Pick<Contender, 'connect'>,
  seconds: number,
  report: Report,
): Promise<void> {
  const all = await Promise.all(Array.from({ length: 64 }, () => contender.connect()));
  // Warms up.
  await closedLoop(all, seconds);
  for (const clients of [1, 16, 64]) {
    const { perSecond, p99Ms } = await closedLoop(all.slice(0, clients), seconds);
    report.add({ of, clients, what: 'commands', unit: '/s', ...spread([perSecond]) });
    report.add({ of, clients, what: 'p99', unit: 'ms', ...spread([p99Ms]) });
  }
  await Promise.all(all.map((client) => client.close()));
}

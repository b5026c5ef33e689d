/**
 * Commands per second on a local etcd cluster beside bare puts that compare a key, as each append does; and how long it takes from a
 * kill of the server in control to the next command that is applied. From the repository's root:
 *
 *     packages/simulator/node_modules/.bin/esbuild packages/consensus-etcd/bench/proposals.ts --bundle --platform=node --format=esm \
 *       --target=es2022 --conditions=@lic/source --external:tsup --outfile=packages/consensus-etcd/dist/bench/proposals.mjs
 *     node packages/consensus-etcd/dist/bench/proposals.mjs
 *
 * Compare the lines of one run with each other; between machines and days they differ by half.
 */
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { Gateway } from '../src/gateway/gateway.ts';
import { exists, put, transact } from '../src/gateway/transaction.ts';
import { startLocalCluster } from '../src/local-cluster/local-cluster.ts';
import { settingsOf } from '../src/options.ts';
import { buildEngineProcess, EngineProcesses } from '../src/testing/engine-processes.ts';
import { TestServers } from '../src/testing/test-servers.ts';

const secondsPerLine = 3;
const commandBytes = 1_024;
const killsPerRun = 15;
const sides = [1, 16, 64];

await using cluster = await startLocalCluster({ runtime, heartbeatMs: 100, electionMs: 1_000 });
const { endpoints } = cluster;

/** Calls `once` repeatedly from `producers` concurrent loops. */
async function measure(name: string, producers: number, once: () => Promise<unknown>): Promise<void> {
  const latencies: number[] = [];
  const began = performance.now();
  const until = began + secondsPerLine * 1_000;
  await Promise.all(
    Array.from({ length: producers }, async () => {
      for (let at = performance.now(); at < until; ) {
        await once();
        const now = performance.now();
        latencies.push(now - at);
        at = now;
      }
    }),
  );
  const perSecond = Math.round((latencies.length / (performance.now() - began)) * 1_000);
  latencies.sort((a, b) => a - b);
  const at = (share: number) => (latencies[Math.floor(latencies.length * share)] ?? 0).toFixed(1);
  console.log(`${name}, ${producers} at once: ${perSecond}/s, ${at(0.5)} ms (p99 ${at(0.99)})`);
}

const gateway = new Gateway(settingsOf({ endpoints, limits: { attemptMs: 2_000 } }), runtime, silentLogger);
const value = Buffer.alloc(commandBytes, 'x');
await transact(gateway, { compare: [], success: [put('bench/guard', 'x')] });
for (const producers of sides) {
  let next = 0;
  await measure('bare guarded puts', producers, () => {
    next += 1;
    return transact(gateway, { compare: [exists('bench/guard')], success: [put(`bench/${producers}/${next}`, value)] });
  });
}
gateway.close();

{
  await using triad = await new TestServers({ endpoints, namespace: 'bench-proposals' }).start('a', 'b', 'c');
  const { consensus } = await triad.decided();
  for (const producers of sides) await measure('commands', producers, () => consensus.propose(value));
}

await using built = await buildEngineProcess(join(import.meta.dirname, '../../src/testing'));
await using engines = new EngineProcesses(built.program, { endpoints, namespace: 'bench-kills' }).start('a', 'b', 'c');
const gaps: number[] = [];
for (let kill = 0; kill < killsPerRun; kill += 1) {
  const id = await engines.decided();
  await engines.propose(`before ${kill}`);
  const began = performance.now();
  void engines.kill(id);
  await engines.propose(`after ${kill}`, id);
  gaps.push(performance.now() - began);
  engines.start(id);
  await engines.agreeOn(`after ${kill}`);
}
gaps.sort((a, b) => a - b);
const [median, worst] = [gaps[Math.floor(gaps.length / 2)]!, gaps.at(-1)!];
console.log(`kill → next command: ${median.toFixed(0)} ms (median of ${gaps.length}), ${worst.toFixed(0)} ms (worst)`);

import { join } from 'node:path';
import { builtOnce } from '@lic/support/built-once';
import { installedC } from '@lic/support/c-build';
import { execFileAsync } from '@lic/support/children';
import { buildJavaProgram } from '@lic/support/java-build';
import { products } from '@lic/support/products';
import { builtPython, pythonInterpreter } from '@lic/support/python-build';
import { spread } from '@lic/support/quantiles';
import { inRepository } from '@lic/support/repository';
import { outputOf } from '@lic/support/shell';
import { TcpProxy } from '@lic/support/tcp-proxy';
import type { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import type { Report } from '../report/report.ts';

/** The sizes of the part `workers`. */
export interface WorkersPlan {
  readonly rounds: number;
  readonly workers: number;
  /** How many seats each worker takes and gives back, one after the other. */
  readonly turns: number;
}

interface Round {
  readonly failures: number;
  readonly perSecond: number;
}

const roundTripMs = 60;
/** A checkout, its checkin and their answers are longer than this. */
const seatBytesMin = 500;
const directory = 'labs/bench/workers';

async function buildC(): Promise<readonly string[]> {
  const [source, prefix] = [`${directory}/workers.c`, await installedC()];
  const library = [`-I${prefix}/include`, `-L${prefix}/lib`, `-Wl,-rpath,${prefix}/lib`, '-llic'];
  const options = ['-O2', '-Wall', '-Wextra', '-Werror', '-pthread', ...library];
  const built = await builtOnce('workers-c', [source, 'clients/c/include'], (out) =>
    outputOf(['cc', inRepository(source), '-o', 'workers', ...options], out),
  );
  return [join(built, 'workers')];
}

/** The command line of each language's program. The others are compared with the first. */
const programs: Readonly<Record<string, () => Promise<readonly string[]>>> = {
  JavaScript: async () => [process.execPath, inRepository(`${directory}/workers.mjs`)],
  Python: async () => [
    'env',
    `PYTHONPATH=${await builtPython()}`,
    await pythonInterpreter(),
    inRepository(`${directory}/workers.py`),
  ],
  C: buildC,
  Java: () => buildJavaProgram(`${directory}/Workers.java`),
};

/** Measures how many seats the workers of one process get through one client, from a distant leader. */
export async function measureWorkers(triad: TriadUnderTest, plan: WorkersPlan, report: Report): Promise<void> {
  const entrants: { readonly of: string; readonly argv: readonly string[]; readonly rounds: Round[] }[] = [];
  for (const [of, build] of Object.entries(programs)) {
    const missing = products.find(({ language }) => language === of)?.missing();
    if (missing === '') entrants.push({ of, argv: await build(), rounds: [] });
    else report.note(`${of} is left out: ${missing}`);
  }
  for (let round = 0; round < plan.rounds; round++)
    for (const { argv, rounds } of entrants) rounds.push(await runOnce(triad, argv, plan));
  const reference = entrants[0]?.rounds ?? [];
  for (const { of, rounds } of entrants) {
    report.add({ what: 'seats of many workers', of, unit: '/s', ...spread(rounds.map(({ perSecond }) => perSecond)) });
    const failures = rounds.reduce((sum, round) => sum + round.failures, 0);
    report.compare({ what: `failed checkouts of many workers in ${of}` }, spread([failures]), { atMost: 0 });
    if (rounds === reference) continue;
    const ratios = rounds.map(({ perSecond }, at) => perSecond / (reference[at]?.perSecond ?? NaN));
    report.compare({ what: `seats of many workers in ${of} ÷ JavaScript` }, spread(ratios), { atLeast: 0.5 });
  }
}

async function runOnce(
  triad: TriadUnderTest,
  argv: readonly string[],
  { workers, turns }: WorkersPlan,
): Promise<Round> {
  const [leader = ''] = triad.addresses('tls', await triad.healthyLeader());
  let forwardedBytes = 0;
  // Each direction takes half of the round trip. Connections are accepted without a delay.
  using proxy = await TcpProxy.to(Number(new URL(leader).port), ({ requests, answers }) => {
    for (const flow of [requests, answers]) {
      // Timers of one duration run in the order in which they were set.
      flow.schedule = (deliver) => setTimeout(deliver, roundTripMs / 2);
      flow.onChunk = (chunk) => {
        forwardedBytes += chunk.length;
        flow.send(chunk);
      };
    }
  });
  const env = { ...process.env, LIC_SERVERS: `127.0.0.1:${proxy.port}`, LIC_VENDOR_KEY: triad.vendorKey };
  const [command = '', ...args] = argv;
  const { stdout } = await execFileAsync(command, [...args, String(workers), String(turns)], { env });
  await until("the server has the client's last messages", () => proxy.links.size === 0);
  const [failures = NaN, elapsedMs = NaN] = stdout.split(' ').map(Number);
  const seats = workers * turns - failures;
  // Servers tell their own addresses to a client, which uses them after a stall.
  if (forwardedBytes < seats * seatBytesMin)
    throw new Error(`${argv.join(' ')} has left the delayed connection. Measure on a quieter machine.`);
  return { failures, perSecond: (1000 * seats) / elapsedMs };
}

import { products } from '@lic/support/products';
import { spread } from '@lic/support/quantiles';
import { commandOf, type ProductCommand, RunningProduct } from '@lic/support/running-product';
import type { TriadUnderTest } from '@lic/support/triad-under-test';
import { sleep } from '@lic/support/waiting';
import type { Report } from '../report/report.ts';
import { barePrograms } from './bare-programs.ts';
import { cpuMsOf } from './cpu-time.ts';

/** The sizes of the part `clients`. */
export interface ClientsPlan {
  readonly rounds: number;
  /** In each round a program is repeated until it has used this much CPU time, since the kernel counts in 10 ms. */
  readonly cpuMsMin: number;
  /** For how many heartbeats the wake-ups are counted. */
  readonly heartbeats: number;
}

/** The license that {@link measureClients} needs. */
export const clientFeature = { name: 'compare', version: '12.0', count: 100, leaseSeconds: 10 } as const;

const heartbeatMs = (clientFeature.leaseSeconds * 1000) / 4;

/** Measures what each client costs its product: to get a seat, and to keep it. */
export async function measureClients(triad: TriadUnderTest, plan: ClientsPlan, report: Report): Promise<void> {
  const leader = await triad.healthyLeader();
  const port = new URL(triad.addresses('tls', leader)[0] ?? '').port;
  const commands: ProductCommand[] = [];
  for (const product of products) {
    const missing = product.missing();
    if (missing === '') commands.push(await commandOf(product, triad, leader));
    else report.note(`${product.language} is left out: ${missing}`);
  }
  for (const command of commands) {
    const bare = await barePrograms[command.product.language]?.();
    if (bare !== undefined) await measureStart(command, [...bare, port], plan, report);
  }
  await measureWakeUps(commands, plan.heartbeats, report);
}

async function measureStart(
  { product, argv, env }: ProductCommand,
  bare: readonly string[],
  { rounds, cpuMsMin }: ClientsPlan,
  report: Report,
): Promise<void> {
  const pairs: { readonly bareMs: number; readonly seatMs: number }[] = [];
  while (pairs.length < rounds)
    pairs.push({
      bareMs: await cpuMsOf(bare, env, cpuMsMin),
      seatMs: await cpuMsOf([...argv, clientFeature.name], env, cpuMsMin),
    });
  const of = product.language;
  report.add({ what: 'CPU time of a bare handshake', of, unit: 'ms', ...spread(pairs.map(({ bareMs }) => bareMs)) });
  report.add({ what: 'CPU time to a seat and back', of, unit: 'ms', ...spread(pairs.map(({ seatMs }) => seatMs)) });
  const ratios = pairs.map(({ bareMs, seatMs }) => seatMs / bareMs);
  report.compare({ what: `a seat ÷ a bare handshake in ${of}` }, spread(ratios), { atMost: 1.5 });
}

async function measureWakeUps(commands: readonly ProductCommand[], heartbeats: number, report: Report): Promise<void> {
  const running = commands.map((command) => new RunningProduct(command, clientFeature.name));
  try {
    for (const one of running) await one.granted();
    // Runtimes compile and collect garbage for a while after their start.
    await sleep(heartbeats * heartbeatMs);
    const before = running.map((one) => one.wakeUps());
    await sleep(heartbeats * heartbeatMs);
    for (const [at, one] of running.entries()) {
      const each = (one.wakeUps() - (before[at] ?? 0)) / heartbeats;
      report.add({ what: 'wake-ups for each heartbeat', of: one.product.language, unit: '', ...spread([each]) });
    }
  } finally {
    for (const one of running) await one[Symbol.asyncDispose]();
  }
}

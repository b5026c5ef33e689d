import type { SeededRandom } from '@lic/testkit';
import type { Plan } from '../simulation/plan.ts';
import type { Product } from '../workload/product.ts';
import { type FaultInjector, type FaultTools, type Injected, leaderOf, longEnoughMs, someProduct } from './fault.ts';
import { partition } from './network-faults.ts';

type ClientFault = 'cutClient' | 'clientDeath' | 'clientPause' | 'feignedCrash';

/** Faults of clients. */
export function clientFaults(tools: FaultTools): Record<ClientFault, FaultInjector> {
  const { plan, servers } = tools;
  return {
    cutClient: ({ random }) => {
      const product = someProduct(tools, random);
      if (product === undefined) return undefined;
      const [how, all] = [random.float(), random.chance(0.6)];
      const some = servers.map(({ name }) => name).filter(() => all || random.chance(0.7));
      const control = random.chance(0.3) ? leaderOf(servers) : undefined;
      const cut = control === undefined ? some : [control.name];
      const done = partition(tools, [product.name], cut);
      mayLookCrashed(tools, product.name, random);
      if (how < 0.35) return done;
      if (how < 0.65) return { ...done, ...untilReclaim(plan, random) };
      return { ...done, lastsMs: justInTimeMs(tools, product.name, random) };
    },
    clientDeath: ({ random }) => {
      const product = someProduct(tools, random);
      if (product === undefined) return undefined;
      product.kill(random.pick(['reset', 'orderly', 'silence']));
      tools.clientDied(product);
      return { what: product.name };
    },
    clientPause: ({ random }) => {
      const product = someProduct(tools, random);
      if (product === undefined) return undefined;
      const { runtime, name } = product;
      runtime.pause();
      mayLookCrashed(tools, name, random);
      return {
        what: name,
        disturbs: { hosts: [name] },
        undo: () => runtime.resume(),
        ...(random.chance(0.5) ? untilReclaim(plan, random) : {}),
      };
    },
    feignedCrash: ({ random }) => {
      const holders = holdersWithSibling(tools);
      if (holders.length === 0) return undefined;
      const { runtime, name } = random.pick(holders);
      runtime.pause();
      tools.network.resetAll(name);
      return { what: name, disturbs: { hosts: [name] }, undo: () => runtime.resume() };
    },
  };
}

/** The products that hold a seat, and share their machine with a running product that the leader could ask about them. */
function holdersWithSibling({ servers, products }: FaultTools): readonly Product[] {
  const grants = [...(leaderOf(servers)?.server.inspect().ledger.grants() ?? [])];
  const running = products().filter(({ runtime }) => !runtime.isPaused);
  const hasSibling = (product: Product): boolean =>
    running.some((other) => other !== product && other.machine === product.machine);
  return running.filter((product) => hasSibling(product) && grants.some(({ host }) => host === product.name));
}

/** Often resets the connections of a living client on a shared machine, so that the leader asks its siblings about it. */
function mayLookCrashed({ plan, network }: FaultTools, client: string, random: SeededRandom): void {
  if (plan.machines > 0 && random.fork('reset').chance(0.5)) network.resetAll(client);
}

/** Ends a client's silence at the critical moment: just when its seats are reclaimed. */
function untilReclaim(plan: Plan, random: SeededRandom): Partial<Injected> {
  return { lastsMs: longEnoughMs(plan, random), endsInReclaim: true };
}

/** A silence after which the client's resume arrives just before or just after the end of its hold. */
function justInTimeMs({ servers, plan }: FaultTools, client: string, random: SeededRandom): number {
  const ledger = servers.find(({ state }) => state === 'in-control')?.server.inspect().ledger;
  let holdMs = longEnoughMs(plan, random);
  for (const grant of ledger?.grants() ?? []) if (grant.host === client) holdMs = Math.min(holdMs, grant.holdMs);
  const wayMs = 4 * plan.latency.maxMs;
  return Math.max(0, holdMs - wayMs + (random.float() * 4 - 2) * plan.timing.roundMs);
}

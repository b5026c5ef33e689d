import { LicError, type TransportFactory } from '@lic/interfaces';
import { seededRandom } from '@lic/runtime/internal/virtual';
import type { MemoryNetwork, SeededRandom, VirtualWorld } from '@lic/testkit';
import { certificateSha256, type Machine } from './machine.ts';

/** `standby` sends everybody to the first healthy process. `spread` is a mistake: it ignores the customer. */
type Balancing = 'hash' | 'standby' | 'spread';

export const balancerNames = ['east', 'west'] as const;
export type BalancerName = (typeof balancerNames)[number];

/** What has happened to the connections of one client. */
export interface ClientPath {
  /** The name of the machine that has got its latest connection. */
  machine?: string;
  /** When a connection has last reached its silence limit, in true time. */
  timedOutAtMs?: number;
}

/** As HAProxy's `check inter 1s fall 2 rise 1`. */
const checkEveryMs = 1_000;
const failuresUntilDown = 2;

/**
 * Two balancers that pass connections through. A client's connection goes from the balancer's host straight to the
 * process, so the network can end it as the balancer would.
 */
export class Balancers {
  balancing: Balancing = 'hash';
  /** The machines that each balancer can't reach. A balancer that is dead reaches none. */
  readonly #unreached: Record<BalancerName, readonly Machine[]> = { east: [], west: [] };
  readonly #failures = new Map<Machine, number>();
  readonly #world: VirtualWorld;
  readonly #network: MemoryNetwork;
  readonly #machines: readonly Machine[];
  readonly #random: SeededRandom;

  constructor(world: VirtualWorld, network: MemoryNetwork, machines: readonly Machine[]) {
    this.#world = world;
    this.#network = network;
    this.#machines = machines;
    this.#random = world.random.fork('balancers');
    this.#checkHealth();
  }

  /** The transport of a customer's client. Its addresses are `mem://BALANCER:1`. It keeps `path` up to date. */
  transport(label: string, path: ClientPath = {}): TransportFactory {
    return (context) => ({
      schemes: ['mem'],
      listen: () => Promise.reject(new Error('A client does not listen.')),
      dial: async (address, options) => {
        const balancer = balancerNames.find((name) => address === `mem://${name}:1`);
        const machine = balancer && this.route(label, balancer);
        if (balancer === undefined || machine === undefined)
          throw new LicError('DIAL_REFUSED', `${address} has no process.`, { retryable: true });
        const connection = await this.#network.transport(balancer)(context).dial(`mem://${machine.name}:1`, options);
        path.machine = machine.name;
        connection.onClose(({ kind }) => {
          if (kind === 'timeout') path.timedOutAtMs = this.#world.nowMs;
        });
        return Object.assign(connection, { remote: { address, certificateSha256 } });
      },
    });
  }

  /** The machine that gets a customer's next connection. */
  route(label: string, balancer: BalancerName = 'east'): Machine | undefined {
    const usable = this.#machines.filter(
      (machine) => this.#isUp(machine) && !this.#unreached[balancer].includes(machine),
    );
    if (this.balancing === 'standby' || usable.length === 0) return usable[0];
    if (this.balancing === 'spread') return this.#random.pick(usable);
    // Rendezvous hashing is consistent: the loss of a process moves only its own customers.
    const weightOf = ({ name }: Machine): number => seededRandom(`${name}/${label}`).uint32();
    return usable.sort((one, other) => weightOf(other) - weightOf(one))[0];
  }

  /** Separates a balancer from these machines, and from no others. `silence`: nobody is told that connections end. */
  separate(balancer: BalancerName, machines: readonly Machine[], seenAs: 'reset' | 'silence' = 'reset'): void {
    this.#unreached[balancer] = machines;
    for (const { name } of machines) {
      if (seenAs === 'reset') this.#network.resetAll(balancer, name);
      else this.#network.halfOpen(balancer, name);
    }
  }

  #isUp(machine: Machine): boolean {
    return (this.#failures.get(machine) ?? 0) < failuresUntilDown;
  }

  #checkHealth(): void {
    const passed = new Set<Machine>();
    for (const machine of this.#machines)
      void machine.health().then((health) => {
        if (health?.ok !== true) return;
        passed.add(machine);
        this.#failures.set(machine, 0);
      });
    this.#world.schedule(checkEveryMs, () => {
      for (const machine of this.#machines) if (!passed.has(machine)) this.#noteFailure(machine);
      this.#checkHealth();
    });
  }

  #noteFailure(machine: Machine): void {
    const failures = (this.#failures.get(machine) ?? 0) + 1;
    this.#failures.set(machine, failures);
    // HAProxy's `on-marked-down shutdown-sessions`.
    if (failures === failuresUntilDown) this.#network.resetAll(machine.name);
  }
}

import type { Grant } from '@lic/client';
import type { GrantView } from '@lic/core';
import type { MemoryNetwork, VirtualWorld } from '@lic/testkit';
import type { Believed } from '../checks/beliefs.ts';
import type { CoverageChecks } from '../checks/coverage-checks.ts';
import type { HolderChecks } from '../checks/holder-checks.ts';
import type { MeterChecks } from '../checks/meter-checks.ts';
import type { Fail } from '../checks/violation.ts';
import type { Feature } from '../cluster/cluster-license.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import type { RarePath } from '../rare-paths/rare-paths.ts';
import type { Plan } from '../simulation/plan.ts';
import type { CallObserver } from './client-calls.ts';
import { Consumer } from './consumer.ts';
import { Jobs } from './jobs.ts';
import { Machine } from './machine.ts';
import { NamedUsers } from './named-users.ts';
import { Product } from './product.ts';
import { SeatHolders } from './seat-holders.ts';
import { Traveller } from './traveller.ts';

/** Dependencies and observers of a run's clients. */
export interface PopulationParts {
  readonly world: VirtualWorld;
  readonly network: MemoryNetwork;
  readonly plan: Plan;
  readonly servers: readonly ClusterServer[];
  readonly note: (who: string, what: string) => void;
  readonly fail: Fail;
  /** The features that clients may request now. */
  readonly features: () => readonly Feature[];
  /** Observes all calls of products. */
  readonly calls: CallObserver;
  readonly meters: MeterChecks;
  readonly rightful: CoverageChecks;
  readonly holders: HolderChecks;
  readonly onGranted: (client: string, grant: Grant) => void;
  /** A laptop believes that it has borrowed these seats. */
  readonly believed: (client: string, seats: Believed) => void;
  /** Borrows at the newest entry of the log. */
  readonly standing: () => readonly GrantView[];
  readonly licenseTimeMs: () => number;
  readonly reached: (path: RarePath) => void;
}

/** The share of restarts that happen on a shared machine, if the plan has any. */
const sameMachineShare = 0.8;

/**
 * All clients of a run: products that come and go, laptops that borrow, products that use units, named users, booked
 * jobs, and the holders that fill all seats of a feature.
 */
export class Population {
  readonly #parts: PopulationParts;
  #products: readonly Product[] = [];
  #namedUsers: NamedUsers | undefined;
  #seatHolders: SeatHolders | undefined;
  #jobs: Jobs | undefined;
  /** Keyed by slot: the number of products that have used it. */
  readonly #lives = new Map<number, number>();
  readonly #machines = new Map<string, Machine>();
  #callsMade = 0;
  readonly travellers: Traveller[] = [];
  readonly consumers: Consumer[] = [];

  constructor(parts: PopulationParts) {
    this.#parts = parts;
  }

  /** Products that run now. */
  get products(): readonly Product[] {
    return this.#products;
  }

  /** The clients that hold seats until they are stopped. */
  get holders(): readonly Pick<Product, 'stop'>[] {
    return [
      ...this.#products,
      ...[this.#namedUsers, this.#seatHolders, this.#jobs].filter((party) => party !== undefined),
    ];
  }

  /** `slots`: one product for each. */
  start(slots: readonly number[]): void {
    const { plan } = this.#parts;
    for (const slot of slots) this.#addProduct(slot);
    for (let at = 1; at <= plan.travellers; at++) this.#addTraveller(`traveller-${at}`);
    for (const { name } of plan.metered)
      for (let at = 1; at <= plan.consumers; at++) this.#addConsumer(`consumer-${at}`, name);
    if (plan.features.some(({ named }) => named !== undefined)) this.#addNamedUsers();
    if (plan.held.length > 0) this.#addSeatHolders();
    if (plan.jobs > 0) this.#addJobs();
  }

  /** Starts a new product in place of one that has died. */
  replace(product: Product): void {
    this.#products = this.#products.filter((each) => each !== product);
    this.#addProduct(product.slot);
  }

  /** Called often. */
  sample(): void {
    this.#seatHolders?.sample();
  }

  get #addresses(): readonly string[] {
    return this.#parts.servers.map(({ address }) => address);
  }

  #addProduct(slot: number): void {
    const life = (this.#lives.get(slot) ?? 0) + 1;
    this.#lives.set(slot, life);
    const name = life === 1 ? `client-${slot}` : `client-${slot}.${life}`;
    const product = new Product({
      ...this.#parts,
      name,
      slot,
      machine: this.#machineOf(name, slot),
      random: this.#parts.world.random.fork(name),
      servers: this.#addresses,
      nextCall: () => ++this.#callsMade,
    });
    this.#products = [...this.#products, product];
    product.start();
  }

  /** A machine is named after its first product. */
  #machineOf(product: string, slot: number): Machine {
    const { world, plan, reached } = this.#parts;
    const isFirst = this.#lives.get(slot) === 1;
    const staysOnMachine = isFirst || world.random.fork(`machine/${product}`).chance(sameMachineShare);
    const name = plan.machines > 0 && staysOnMachine ? `client-${((slot - 1) % plan.machines) + 1}` : product;
    const machine =
      this.#machines.get(name) ??
      new Machine(name, ({ isAlive }) => {
        if (isAlive) reached('livingProcessChecked');
      });
    this.#machines.set(name, machine);
    return machine;
  }

  #addTraveller(name: string): void {
    const { world, plan } = this.#parts;
    const traveller = new Traveller({
      ...this.#parts,
      name,
      random: world.random.fork(name),
      servers: this.#addresses,
      borrowMarginMs: plan.settings.borrowMarginMs,
    });
    this.travellers.push(traveller);
    traveller.start();
  }

  #addConsumer(name: string, feature: string): void {
    const random = this.#parts.world.random.fork(name);
    const consumer = new Consumer({ ...this.#parts, name, feature, random, servers: this.#addresses });
    this.consumers.push(consumer);
    consumer.start();
  }

  #addNamedUsers(): void {
    this.#namedUsers = new NamedUsers({ ...this.#parts, random: this.#parts.world.random.fork('named users') });
    this.#namedUsers.start();
  }

  #addJobs(): void {
    this.#jobs = new Jobs({ ...this.#parts, servers: this.#addresses, random: this.#parts.world.random.fork('jobs') });
    this.#jobs.start();
  }

  #addSeatHolders(): void {
    this.#seatHolders = new SeatHolders({ ...this.#parts, servers: this.#addresses, features: this.#parts.plan.held });
    this.#seatHolders.start();
  }
}

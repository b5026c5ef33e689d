import { MemoryDatabase, type PlantedFault } from '@lic/hosting/internal/testing';
import { type Logger, silentLogger } from '@lic/interfaces';
import { createMemoryNetwork, createVirtualWorld, type MemoryNetwork, type VirtualWorld } from '@lic/testkit';
import { tracingLogger } from '../cluster/tracing-logger.ts';
import { Administrator } from './administrator.ts';
import { type BalancerName, Balancers, type ClientPath } from './balancers.ts';
import { Checker } from './checker.ts';
import type { EnteredKey } from './key-model.ts';
import { Machine } from './machine.ts';
import { type Customer, Office } from './office.ts';
import { User } from './user.ts';

interface ClusterOptions {
  readonly seed: number;
  readonly machines: number;
  readonly plantedFault?: PlantedFault | undefined;
  /** Gets the processes' log, with the true time. */
  readonly trace?: ((line: string) => void) | undefined;
}

interface UserOptions {
  readonly preferred?: BalancerName;
  readonly isPatient?: boolean;
  /** Default: a key that works. */
  readonly key?: EnteredKey | undefined;
}

/** No story takes longer on virtual time, unless it hangs. */
const storyMsMax = 4 * 3_600_000;

/** Real hosting processes and clients on virtual time, with models of PostgreSQL and HAProxy between them. */
export class HostingCluster {
  readonly world: VirtualWorld;
  readonly network: MemoryNetwork;
  readonly database: MemoryDatabase;
  readonly office = new Office();
  readonly machines: Machine[] = [];
  readonly balancers: Balancers;
  readonly checker: Checker;
  readonly logger: Logger;
  readonly users: User[] = [];
  readonly administrators = new Map<Customer, Administrator>();

  constructor({ seed, machines, plantedFault, trace }: ClusterOptions) {
    const world = createVirtualWorld({ seed });
    this.world = world;
    this.network = createMemoryNetwork({ world });
    this.database = new MemoryDatabase(world, plantedFault);
    this.checker = new Checker(world, this.database, this.machines);
    this.logger =
      trace === undefined ? silentLogger : tracingLogger((line) => trace(`${Math.round(world.nowMs)} ${line}`));
    for (let number = 1; number <= machines; number++) {
      const name = `seats${number}`;
      this.machines.push(
        new Machine(name, {
          world,
          network: this.network,
          logger: this.logger,
          sendPull: this.office.answer,
          connect: (runtime) => this.checker.watch(this.database.connect(runtime), name),
        }),
      );
    }
    this.balancers = new Balancers(world, this.network, this.machines);
  }

  /** Runs virtual time until the story has ended. */
  async play(story: () => Promise<void>): Promise<void> {
    let hasEnded = false;
    const onEnd = (): void => {
      hasEnded = true;
    };
    const playing = story();
    playing.then(onEnd, onEnd);
    if (!(await this.world.run({ until: () => hasEnded, forMs: storyMsMax }))) throw new Error('The story hangs.');
    await playing;
  }

  async start(): Promise<void> {
    await Promise.all(this.machines.map((machine) => machine.start()));
    // The balancers check once a second.
    await this.pass(2_000);
  }

  pass(ms: number): Promise<void> {
    return new Promise((resolve) => this.world.schedule(ms, resolve));
  }

  /** Returns whether the condition has come true within this time. */
  async within(ms: number, condition: () => Promise<boolean> | boolean): Promise<boolean> {
    const endMs = this.world.nowMs + ms;
    while (!(await condition())) {
      if (this.world.nowMs >= endMs) return false;
      await this.pass(ms / 100);
    }
    return true;
  }

  /** Lets a customer use personal keys, as soon as the ledger version allows it. */
  async addAdministrator(customer: Customer): Promise<void> {
    const administrator = new Administrator(this, customer);
    this.administrators.set(customer, administrator);
    this.office.administered.add(customer.label);
    await administrator.introduceKeys();
  }

  addUser(customer: Customer, options: UserOptions = {}): User {
    const { preferred = 'east', isPatient = false } = options;
    const key = options.key ?? this.administrators.get(customer)?.lastingKey ?? 'licenseKey';
    const sinceMs = this.world.nowMs;
    const runtime = this.world.runtime(`user${this.users.length + 1}-of-${Number(customer.label)}`);
    const path: ClientPath = {};
    const transport = this.balancers.transport(customer.label, path);
    const observer = this.checker;
    const user = new User({ runtime, customer, key, sinceMs, transport, path, preferred, isPatient, observer });
    this.users.push(user);
    return user;
  }

  /** The users who are still there. */
  usersOf(customer: Customer): User[] {
    return this.users.filter((user) => user.customer === customer && user.runtime.isAlive);
  }
}

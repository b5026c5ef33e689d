import { expect } from 'vitest';
import { HostingCluster } from './cluster.ts';
import type { Machine } from './machine.ts';
import type { Customer } from './office.ts';
import type { User } from './user.ts';

/** Two processes behind balancers that prefer the first. */
export interface Pair {
  readonly cluster: HostingCluster;
  readonly first: Machine;
  readonly second: Machine;
  /** It has one seat. */
  readonly customer: Customer;
  /** Adds a user who has checked out a seat. */
  readonly holder: (customer: Customer) => Promise<User>;
}

/** Plays a story on two processes, and expects that it breaks none of the rules of the search. */
export async function onPair(story: (pair: Pair) => Promise<void>, ledgerVersionMax?: number): Promise<void> {
  const cluster = new HostingCluster({ seed: 1, machines: 2 });
  const [first, second] = cluster.machines;
  if (first === undefined || second === undefined) throw new Error('A machine is missing.');
  for (const machine of cluster.machines) machine.ledgerVersionMax = ledgerVersionMax ?? machine.ledgerVersionMax;
  cluster.balancers.balancing = 'standby';
  const customer = await cluster.office.sell(1);

  async function holder(of: Customer): Promise<User> {
    const user = cluster.addUser(of);
    expect(await user.checkout()).toBe('granted');
    return user;
  }

  await cluster.play(async () => {
    await cluster.start();
    await story({ cluster, first, second, customer, holder });
  });
  expect(cluster.checker.violations).toEqual([]);
}

/** The number of takeovers of a customer so far. */
export function takeoversOf({ database }: HostingCluster, { label }: Customer): number {
  return database.tables.describe([label], database.now())[0]?.term ?? 0;
}

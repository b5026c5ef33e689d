import type { ClientUnderTest } from '@lic/conformance/src/clients/client-under-test.ts';
import { releasedClients } from '@lic/conformance/src/clients/released.ts';
import { Entrant } from '@lic/conformance/src/runner/entrant.ts';
import type { Player } from '@lic/conformance/src/runner/player.ts';
import type { Product, Seat, Waiter } from '@lic/conformance/src/runner/product.ts';
import { Trace } from '@lic/conformance/src/runner/trace.ts';
import type { Target } from '@lic/conformance/src/servers/servers.ts';
import { chosenClients } from '@lic/conformance/src/testing/suite-tests.ts';
import type { StatusReport } from '@lic/protocol';
import { dayMs } from '@lic/runtime/internal/durations';
import { sleep, until } from '@lic/support/waiting';
import { expect } from 'vitest';

/** The previous release's client in each language. Today's are not built, so they need no directory. */
const clients = releasedClients(chosenClients(''));

/** The reason for skipping a test with {@link ReleasedProducts}. Empty if there is none. */
export const missingForProducts: string = clients.find(({ missing }) => missing !== '')?.missing ?? '';

const units = 100_000;

/** The features that {@link ReleasedProducts} need. `compare` is full with a seat and a borrow for each language. */
export const productFeatures: readonly object[] = [
  { name: 'compare', count: 2 * clients.length, borrow: { longestSeconds: 172_800, countMax: clients.length } },
  { name: 'merge', count: 1 },
  { name: 'render', count: units, metered: 'once' },
].map((feature) => ({ version: '12.0', ...feature }));

/** The seats and borrows that {@link ReleasedProducts} keep all the time, as the servers have them. */
export function keptIn({ grants }: StatusReport): readonly string[] {
  const kept = grants.filter(({ feature }) => feature === 'compare');
  expect(kept).toHaveLength(2 * clients.length);
  return kept.map(({ id, user, state }) => `${id} ${user} ${state}`);
}

/** Bounds each wait, and so each outage. */
const timeoutMs = 240_000;
/** How long a job has its seat. This paces the load. */
const jobMs = 100;

/** Where the products run. */
export interface Workstation {
  readonly variables?: NodeJS.ProcessEnv;
  /** Changes how a client's driver starts. */
  readonly place?: (client: ClientUnderTest) => ClientUnderTest;
}

/** What the product in one language has. */
interface User {
  readonly name: string;
  readonly player: Player;
  readonly product: Product;
  readonly seat: Seat;
  readonly borrowFile: string;
  jobs: number;
}

/**
 * A product with the previous release's client in each language. Each holds a seat and a borrow, waits in the queue,
 * and runs one job after the other. A job uses a metered unit, and the only seat of `merge`, so any double grant shows.
 */
export class ReleasedProducts implements AsyncDisposable {
  readonly #target: Target;
  readonly #entrants: Entrant[] = [];
  readonly #users: User[] = [];
  readonly #waiters: Waiter[] = [];
  readonly #loops: Promise<void>[] = [];
  readonly #failures: string[] = [];
  #jobsAtOnce = 0;
  #unitsUsed = 0;
  #isOver = false;

  /** Builds the clients. A test calls this before it starts servers, which a compiler would starve. */
  static async build(): Promise<void> {
    for (const client of clients) await client.build();
  }

  constructor(target: Target) {
    this.#target = target;
  }

  /** Takes the seats, and starts the jobs. */
  async start({ variables, place = (client) => client }: Workstation = {}): Promise<void> {
    for (const client of clients) {
      const entrant = new Entrant(client, await place(client).build(), variables);
      this.#entrants.push(entrant);
      const player = entrant.newPlayer(new Trace(timeoutMs, () => {}));
      const name = client.id.replace(/@.*/, '');
      const product = await player.open(this.#target, { user: name });
      const seat = await product.checkout('compare', { waitMs: timeoutMs });
      const borrowFile = await player.file('compare.borrow');
      await product.borrow({ feature: 'compare', file: borrowFile, forMs: dayMs });
      this.#users.push({ name, player, product, seat, borrowFile, jobs: 0 });
    }
    for (const { name, player } of this.#users) {
      const waiter = (await player.open(this.#target, { user: `${name}-waiter` })).queue('compare');
      await waiter.untilPosition(this.#waiters.push(waiter));
    }
    for (const user of this.#users)
      this.#loops.push(this.#runJobs(user).catch((error) => void this.#failures.push(`${user.name}: ${error}`)));
    await this.expectWork();
  }

  /** Waits for a new job of each product, in the session of its seat. Throws if a call has failed, or a seat was lost. */
  async expectWork(): Promise<void> {
    // The first job may have begun earlier.
    const wanted = this.#users.map(({ jobs }) => jobs + 2);
    const haveWorked = () => this.#users.every(({ jobs }, at) => jobs >= (wanted[at] ?? 0));
    await until('a job of each product', () => this.#failures.length > 0 || haveWorked(), { boundMs: timeoutMs });
    expect(this.#failures).toEqual([]);
    for (const { name, seat } of this.#users) await expect(seat.expectKept(), name).resolves.toBeUndefined();
  }

  /** Stops the jobs, and gives everything back. Throws unless the meter, the queue's order and the borrows were kept. */
  async finish(): Promise<void> {
    await this.expectWork();
    await this.#stopJobs();
    expect(this.#failures).toEqual([]);
    for (const [at, { player, product, seat, borrowFile: file }] of this.#users.entries()) {
      expect(await product.consume('render')).toMatchObject({ left: units - ++this.#unitsUsed });
      await seat.checkin();
      await (await this.#waiters[at]?.seat())?.untilHolds(true);
      const borrowed = await player.openBorrow(this.#target, { file, feature: 'compare' });
      await borrowed.expectKept();
      await borrowed.checkin();
    }
    for (const { player, product, borrowFile } of this.#users) {
      await product.returnBorrow(borrowFile);
      await player.finish();
    }
    this.#users.length = 0;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // After a failure, a job may wait for servers that are gone.
    for (const { player } of this.#users) player.trace.fail(new Error('The test is over.'));
    await this.#stopJobs();
    await Promise.allSettled(this.#users.map(({ player }) => player.finish()));
    const stops = this.#entrants.map((entrant) => entrant.stop());
    await (this.#users.length === 0 ? Promise.all(stops) : Promise.allSettled(stops));
  }

  async #stopJobs(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#loops);
  }

  async #runJobs(user: User): Promise<void> {
    while (!this.#isOver) {
      const seat = await user.product.checkout('merge', { waitMs: timeoutMs });
      expect(++this.#jobsAtOnce, 'the holders of the only seat').toBe(1);
      expect(await user.product.consume('render')).toMatchObject({ left: units - ++this.#unitsUsed });
      await sleep(jobMs);
      await seat.expectKept();
      this.#jobsAtOnce--;
      await seat.checkin();
      user.jobs++;
    }
  }
}

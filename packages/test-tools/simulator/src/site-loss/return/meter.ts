import { type Client, isDenialError } from '@lic/client';
import { sleep } from '@lic/runtime/internal/async';
import { Violation } from '../../checks/violation.ts';
import { returnFeatures } from '../licenses.ts';
import { instanceOf, type Stage } from '../stage.ts';
import type { Users } from '../users.ts';
import type { RejoinList } from './commands.ts';

const { name: feature } = returnFeatures.meter;
/** More than the steady consumer can lose between a dry run and its rejoin, so that no loss hides a double charge. */
const batchUnits = 1_000;
const pauseMs = 4_000;
/** A request that only one server has seen takes less than this, ms. */
const repeatedAfterMs = 20;

/** Consumes units of a metered feature, and checks that none is charged twice. */
export class Meter {
  readonly #stage: Stage;
  readonly #users: Users;
  /** The units of all requests that were not denied. After an error, a server may have counted them. */
  #unitsMax = 0;
  #work: Promise<void> | undefined;
  #isWorking = true;

  constructor(stage: Stage, users: Users) {
    this.#stage = stage;
    this.#users = users;
  }

  /** Starts a consumer that reaches every server. */
  start(): void {
    this.#work = this.#consumeSteadily();
  }

  async consumeBatch(host: string): Promise<void> {
    await using client = this.#stage.cluster.client({ host });
    await this.#consume(client, host, batchUnits);
  }

  /** Records the listed units again, as each list says, and then reads the meter. The triad must be in sync. */
  async check(lists: readonly RejoinList[]): Promise<void> {
    const { cluster, trace, reached } = this.#stage;
    this.#isWorking = false;
    await cluster.during(Promise.resolve(this.#work));
    const client = cluster.client({ host: 'administrator' });
    const recordedOf = new Map<string, number>();
    for (const { server, instance, givenUp } of lists) {
      const listed = Number(givenUp.consumed.first[0]?.split(': ')[1] ?? 0);
      const recorded = recordedOf.get(instance) ?? 0;
      const count = givenUp.listedBefore === undefined ? listed : Math.max(0, listed - recorded);
      if (listed > 0 && recorded > 0) reached('units on the lists of two servers');
      recordedOf.set(instance, recorded + count);
      trace.add('administrator', `records ${count} of the ${listed} units on the list of ${server}`);
      if (count > 0) await cluster.during(client.consume(feature, { count }));
    }
    const { pools } = await cluster.during(client.status());
    await cluster.during(client.close());
    const charged = pools.find((pool) => pool.feature === feature)?.inUse ?? 0;
    if (charged > this.#unitsMax)
      throw new Violation('usage', `${charged} units are charged, but at most ${this.#unitsMax} were consumed`);
  }

  async #consumeSteadily(): Promise<void> {
    const { cluster } = this.#stage;
    const runtime = cluster.world.runtime('meter');
    await using client = cluster.client({ host: 'consumer' });
    while (this.#isWorking) {
      await this.#consume(client, 'consumer', 1);
      await sleep(runtime, pauseMs);
    }
  }

  async #consume(client: Client, host: string, count: number): Promise<void> {
    const { cluster, trace, reached } = this.#stage;
    const sentMs = cluster.world.nowMs;
    const instancesBefore = this.#runningInstances();
    try {
      await client.consume(feature, { count });
      trace.add(host, `consumed ${count}`);
      this.#unitsMax += count;
    } catch (error) {
      this.#users.failed(host, feature, error);
      const isDenied = isDenialError(error);
      // The other instance may have logged the first attempt (guarantee M9 One instance grants).
      const hasRivals = new Set([...instancesBefore, ...this.#runningInstances()]).size > 1;
      const isDeniedRepeat = isDenied && hasRivals && cluster.world.nowMs - sentMs >= repeatedAfterMs;
      if (isDeniedRepeat) reached('excused: a repeat that the other instance has denied');
      if (!isDenied || isDeniedRepeat) this.#unitsMax += count;
    }
  }

  #runningInstances(): readonly string[] {
    return this.#stage.cluster.servers.filter(({ isUp }) => isUp).map(instanceOf);
  }
}

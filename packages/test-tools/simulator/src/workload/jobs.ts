import { type BookingClient, createClient, type FeatureRequest, type Grant, isDenialError } from '@lic/client';
import { errorCode, errorMessage } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import type { MemoryNetwork, SeededRandom, VirtualRuntime, VirtualWorld } from '@lic/testkit';
import type { Fail } from '../checks/violation.ts';
import { countedSeats, type Feature, vendorKeys } from '../cluster/cluster-license.ts';
import { type Plan, pickMs } from '../simulation/plan.ts';

/** Besides denials. `NOT_COVERED` and `REFUSED` follow reloads and late repeats, which products have checks for. */
const expectedCodes = new Set(['NO_QUORUM', 'NO_SERVER', 'CLOSED', 'BUSY', 'NOT_COVERED', 'REFUSED']);

export interface JobsParts {
  readonly world: VirtualWorld;
  readonly network: MemoryNetwork;
  readonly plan: Plan;
  readonly random: SeededRandom;
  readonly servers: readonly string[];
  readonly features: () => readonly Feature[];
  readonly note: (who: string, what: string) => void;
  readonly fail: Fail;
  readonly onGranted: (client: string, grant: Grant) => void;
}

/** A scheduler that books seats for jobs, and the jobs' programs, which draw from the bookings and may outlive them. */
export class Jobs {
  readonly #parts: JobsParts;
  readonly #clients: BookingClient[] = [];
  readonly #runtime: VirtualRuntime;
  #isWorking = true;

  constructor(parts: JobsParts) {
    this.#parts = parts;
    this.#runtime = parts.world.runtime('scheduler');
  }

  start(): void {
    for (let at = 1; at <= this.#parts.plan.jobs; at++) void this.#schedule(`job-${at}`);
  }

  async stop(): Promise<void> {
    this.#isWorking = false;
    await Promise.all(this.#clients.map((client) => client.close()));
  }

  #client(name: string, host: string, booking: string | false): BookingClient {
    const { world, network, servers } = this.#parts;
    const client = createClient({
      servers,
      transports: [network.transport(name)],
      vendorKey: vendorKeys,
      identity: { user: 'ann', host },
      runtime: world.runtime(name),
      booking,
    });
    this.#clients.push(client);
    return client;
  }

  async #schedule(job: string): Promise<void> {
    const { random, plan } = this.#parts;
    const key = job.padEnd(22, '_');
    const schedulers = ['a', 'b'].map((which) => this.#client(`${job}-scheduler-${which}`, job, false));
    const program = this.#client(job, job, key);
    while (this.#isWorking) {
      const wanted = this.#wanted();
      const wait = Math.floor(random.float() * plan.waitMsMax);
      const booked = await this.#attempt(job, 'booking', () => schedulers[0]!.book(wanted, { key, wait }));
      if (booked.length > 0) {
        for (const request of [...wanted, random.pick(wanted)]) void this.#use(job, program, request);
        await sleep(this.#runtime, pickMs(random, plan.hold));
        const takeOver = () => schedulers[1]!.book(wanted, { key, takeOver: true });
        const taken = random.chance(0.3) ? await this.#attempt(job, 'takeover', takeOver) : [];
        await Promise.all([...booked, ...taken].map((grant) => grant[Symbol.asyncDispose]()));
      }
      await sleep(this.#runtime, 50 + pickMs(random, plan.think));
    }
  }

  #wanted(): readonly FeatureRequest[] {
    const { random, features } = this.#parts;
    const first = random.pick(features());
    const other = random.pick(features());
    const request = { feature: first.name, count: random.between(1, Math.min(2, countedSeats(first))) };
    return other.name === first.name ? [request] : [request, { feature: other.name }];
  }

  async #use(job: string, program: BookingClient, { feature }: FeatureRequest): Promise<void> {
    const { random, plan, onGranted } = this.#parts;
    const wait = Math.floor(random.float() * plan.waitMsMax);
    const [grant] = await this.#attempt(job, feature, async () => [await program.checkout(feature, { wait })]);
    if (grant === undefined) return;
    onGranted(job, grant);
    await sleep(this.#runtime, pickMs(random, plan.hold));
    await grant[Symbol.asyncDispose]();
  }

  /** Resolves to no grants if the call fails. */
  async #attempt(job: string, what: string, call: () => Promise<readonly Grant[]>): Promise<readonly Grant[]> {
    const { note, fail } = this.#parts;
    try {
      const grants = await call();
      note(job, `${what}: ${grants.map(({ id }) => id).join(', ')}`);
      return grants;
    } catch (error) {
      const code = errorCode(error);
      note(job, `${what}: ${code}`);
      if (!expectedCodes.has(code) && !isDenialError(error)) fail('bug', `${job} got ${code}: ${errorMessage(error)}`);
      return [];
    }
  }
}

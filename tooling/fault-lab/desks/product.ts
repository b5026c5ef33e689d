import { type Client, createClient, type Grant, isDenialError } from '@lic/client';
import { errorCode, errorMessage } from '@lic/interfaces';
import type { SeededRandom } from '@lic/testkit';
import { tcp } from '@lic/transport-tcp';
import { sharedMs } from '../../../apps/server/bench/processes.ts';
import type { ClientCall, ClientOutcome } from '../../../packages/simulator/src/simulation/client-calls.ts';
import type { DeskPlan } from './desk-plan.ts';
import type { HeldWatch } from './held-watch.ts';
import { markOf, type Note } from './note.ts';

/** Dependencies of a {@link Product}. */
export interface ProductParts {
  readonly name: string;
  readonly plan: DeskPlan;
  readonly random: SeededRandom;
  readonly watch: HeldWatch;
  readonly write: (note: Note) => void;
  readonly nextCall: () => number;
}

/** The errors that a call may have: no server is available, or the client is closing. */
const expectedCodes = new Set(['NO_QUORUM', 'NO_SERVER', 'BUSY', 'CLOSED']);
/** The denials that a checkout may get. */
const expectedDenials = new Set(['NO_SEATS', 'WAIT_OVER', 'USED_UP']);

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** A program with the real client library: takes seats, works a while and gives them back, and writes down what it was told. */
export class Product {
  readonly #parts: ProductParts;
  readonly #client: Client;
  #isWorking = true;

  constructor(parts: ProductParts) {
    const { name, plan } = parts;
    this.#parts = parts;
    this.#client = createClient({
      servers: plan.servers,
      transports: [tcp()],
      vendorKey: plan.vendorKey,
      // The servers' records identify the holder by its host.
      identity: { user: 'lab', host: name },
    });
  }

  start(): void {
    for (let at = 0; at < this.#parts.plan.pace.atOnce; at++) void this.#work(this.#parts.random.fork(`thread-${at}`));
  }

  /** Takes nothing more, and gives back what it has. */
  async stop(): Promise<void> {
    this.#isWorking = false;
    await this.#client.close();
  }

  async #work(random: SeededRandom): Promise<void> {
    while (this.#isWorking) {
      await sleep(random.float() * this.#parts.plan.pace.thinkMsMax);
      if (this.#isWorking) await this.#operate(random);
    }
  }

  async #operate(random: SeededRandom): Promise<void> {
    const { features, pace } = this.#parts.plan;
    const { name: feature, count: seats, metered } = random.pick(features);
    const count = random.between(1, Math.min(2, seats));
    if (metered !== undefined) return await this.#consume(feature, count);
    const waitMs = random.chance(0.5) ? Math.round(random.float() * pace.waitMsMax) : 0;
    const holdMs = random.float() * (random.chance(pace.longHoldShare) ? pace.longHoldMsMax : pace.holdMsMax);
    const call = this.#begin({ kind: 'checkout', feature, count, countMin: count, waitMs, grant: undefined });
    let grant: Grant;
    try {
      grant = await this.#client.checkout(feature, { count, wait: waitMs, display: markOf(call.id) });
    } catch (error) {
      this.#failed(call, error);
      return;
    }
    this.#end(call, { kind: 'granted', grant: grant.id, version: grant.version, count: grant.count });
    await this.#hold(grant, holdMs);
  }

  /** A consumption holds nothing, so only its answer is checked. */
  async #consume(feature: string, count: number): Promise<void> {
    try {
      await this.#client.consume(feature, { count });
    } catch (error) {
      this.#judge(error, `the use of ${count} of ${feature}`);
    }
  }

  async #hold(grant: Grant, holdMs: number): Promise<void> {
    const { name: client, watch, write } = this.#parts;
    const { id, feature, count } = grant;
    watch.add(client, grant);
    const ended = new Promise<void>((resolve) => {
      grant.on('ended', ({ code }) => {
        watch.look();
        write({ atMs: sharedMs(), kind: 'ended', client, grant: id, code });
        resolve();
      });
    });
    await Promise.race([sleep(holdMs), ended]);
    // An ended grant is checked in without a request.
    if (grant.ended !== undefined) return;
    watch.look();
    const call = this.#begin({ kind: 'checkin', feature, count, countMin: count, waitMs: 0, grant: id });
    try {
      const givenBack = grant.checkin();
      watch.look();
      await givenBack;
      // A closing client may stop waiting before the answer, so the outcome is unknown.
      this.#end(call, this.#isWorking ? { kind: 'done' } : { kind: 'unknown', code: 'CLOSED' });
    } catch (error) {
      this.#failed(call, error);
    }
  }

  #failed(call: ClientCall, error: unknown): void {
    this.#end(call, { kind: isDenialError(error) ? 'denied' : 'unknown', code: errorCode(error) });
    this.#judge(error, `the ${call.kind} of ${call.count} of ${call.feature}`);
  }

  /** Records an unexpected error. */
  #judge(error: unknown, asked: string): void {
    const code = errorCode(error);
    if ((isDenialError(error) ? expectedDenials : expectedCodes).has(code)) return;
    const what = `${code} for ${asked}: ${errorMessage(error)}`;
    this.#parts.write({ atMs: sharedMs(), kind: 'unexpected', client: this.#parts.name, what });
  }

  /** Written down before the call is made. */
  #begin(call: Omit<ClientCall, 'id' | 'client'>): ClientCall {
    const { name: client, nextCall, write } = this.#parts;
    const made: ClientCall = { ...call, id: nextCall(), client };
    write({ atMs: sharedMs(), kind: 'call', call: made });
    return made;
  }

  /** Written down after its answer has come. */
  #end(call: ClientCall, outcome: ClientOutcome): void {
    this.#parts.write({ atMs: sharedMs(), kind: 'return', call, outcome });
  }
}

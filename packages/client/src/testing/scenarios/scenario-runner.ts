import assert from 'node:assert/strict';
import { errorCode, errorMessage } from '@lic/interfaces';
import { type OpenBorrow, openBorrow } from '../../borrow/open-borrow.ts';
import { createClient } from '../../client.ts';
import type { ProductClient } from '../../client-interface.ts';
import type { Grant } from '../../grants/grant.ts';
import { memoryStore } from '../borrow-stores.ts';
import { type Call, checkKnown, type ScenarioFile, type Setup, type Step } from './format.ts';
import { Observations } from './observations.ts';
import { ScriptedNetwork } from './scripted-network.ts';
import { ScriptedRuntime } from './scripted-runtime.ts';

/** Plays one of the shared scenarios (packages/protocol/scenarios) through the client's public interface. */
export class ScenarioRunner {
  readonly #setup: Setup;
  readonly #runtime: ScriptedRuntime;
  readonly #observations: Observations;
  readonly #network: ScriptedNetwork;
  readonly #client: ProductClient;
  readonly #store = memoryStore();
  readonly #seats = new Map<string, Grant | OpenBorrow>();

  /** `seed` decides the client's ids and jitter. */
  constructor({ setup, values }: ScenarioFile, seed: number) {
    const { servers, vendorKey, booking, user, host, wallMs } = setup;
    this.#setup = setup;
    this.#runtime = new ScriptedRuntime(wallMs, seed);
    this.#observations = new Observations(values);
    this.#network = new ScriptedNetwork(setup, this.#runtime, this.#observations);
    this.#client = createClient({
      servers,
      vendorKey,
      booking,
      retake: setup.retake,
      identity: { user, host },
      runtime: this.#runtime,
      transports: [() => this.#network],
    });
  }

  async play(steps: readonly Step[]): Promise<void> {
    for (const step of steps) {
      try {
        checkKnown(step);
        await this.#take(step);
        if (step.do !== 'jump' && step.do !== 'holds') await this.#runtime.run(0);
      } catch (cause) {
        const where = `${JSON.stringify(step)} at ${this.#runtime.monotonic()} ms`;
        throw new Error(`${where}: ${errorMessage(cause)}\n${this.#observations.toString()}`, { cause });
      }
    }
  }

  async #take(step: Step): Promise<void> {
    const observations = this.#observations;
    switch (step.do) {
      case 'listen':
        return this.#network.setMode(step.server, step.mode);
      case 'answer':
        return this.#network.setAnswer(step.server, step.t, step.message);
      case 'send':
        return this.#network.send(Number(observations.resolve(step.link)), step.message);
      case 'reset':
        return this.#network.reset(step.server);
      case 'call':
        return this.#begin(step);
      case 'expect': {
        const found = await this.#runtime.run(step.withinMs, () => observations.take(step.pattern));
        assert(found, 'nothing matches');
        if (step.as !== undefined) observations.name(step.as, found);
        return;
      }
      case 'wait':
        await this.#runtime.run(step.ms);
        for (const pattern of step.without) assert.equal(observations.take(pattern), undefined);
        return observations.clear();
      case 'jump':
        return this.#runtime.jump(step.monotonicMs, step.wallMs);
      case 'holds':
        return assert.equal(this.#seat(step.seat).holds, step.is);
      case 'health': {
        const { state, server, error } = this.#client.health();
        return assert.deepEqual([state, server, error?.code], [step.state, step.server, step.code]);
      }
      case 'waited': {
        const seat = this.#seat(step.seat);
        return assert('waitedMs' in seat && Math.abs(seat.waitedMs - step.ms) <= 1, 'the seat reports another wait');
      }
      case 'store':
        return this.#store.save(JSON.stringify(observations.resolve(step.content)));
    }
  }

  #begin(step: Call): void {
    if (step.call === 'close') void this.#client.close();
    else if (step.call === 'checkin') void this.#seat(step.seat)[Symbol.asyncDispose]();
    else {
      void this.#resultOf(step)
        .catch((error: unknown) => ({ code: errorCode(error), message: errorMessage(error) }))
        .then((fields) => this.#observations.add({ t: 'result', call: step.as, code: 'OK', ...fields }));
    }
  }

  async #resultOf(step: Extract<Call, { as: string }>): Promise<object> {
    if (step.call === 'features') return this.#features();
    await ('feature' in step ? this.#call(step) : this.#client.connect());
    return {};
  }

  async #features(): Promise<object> {
    return { features: (await this.#client.features()).map(({ feature, version }) => `${feature} ${version}`) };
  }

  async #call({
    call,
    as,
    feature,
    count,
    version,
    releasedAt,
    waitMs,
    user,
    project,
    label,
  }: Extract<Call, { feature: string }>): Promise<unknown> {
    const { vendorKey, host, booking } = this.#setup;
    switch (call) {
      case 'checkout':
        return this.#watch(
          as,
          await this.#client.checkout(feature, { count, version, releasedAt, wait: waitMs, user, project, label }),
        );
      case 'consume':
        return this.#client.consume(feature, { count, user, project, label });
      case 'book':
        return this.#client.book([{ feature, count }], { key: booking });
      case 'openBorrow':
        return this.#seats.set(
          as,
          await openBorrow({ store: this.#store, runtime: this.#runtime, vendorKey, host, feature, version }),
        );
    }
  }

  #watch(seat: string, grant: Grant): void {
    this.#seats.set(seat, grant);
    const report = (event: string, reason?: string): void =>
      this.#observations.add({ t: 'event', seat, event, reason });
    const onResumed = (): void => {
      grant.off('resumed', onResumed);
      report('resumed');
    };
    grant.on('lost', () => {
      grant.on('resumed', onResumed);
      report('lost');
    });
    grant.on('ended', ({ code }) => {
      if (code !== 'checkedIn') report('ended', code);
    });
  }

  #seat(name: string): Grant | OpenBorrow {
    return this.#seats.get(name) ?? assert.fail(`there is no seat "${name}"`);
  }
}

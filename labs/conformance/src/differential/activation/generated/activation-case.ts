// Plays a generated history of an activation, and compares each program with the model.
import { isDeepStrictEqual } from 'node:util';
import { dayMs, minuteMs } from '@lic/runtime/internal/durations';
import { sleep, until } from '@lic/support/waiting';
import * as z from 'zod';
import { expectThat, Refusal } from '../../../runner/expectations.ts';
import type { Product } from '../../../runner/product.ts';
import { type Case, orRefusal } from '../../desk.ts';
import { type Customer, playStory, shortWaitMs, waitMs } from '../customer.ts';
import { addCard, addDisk, dock, undock } from '../laptop.ts';
import { Network, proxyUrl } from '../network.ts';
import { down } from '../vendor-site.ts';
import type { Call, History, Pace, Step } from './history.ts';
import { type Attempt, attemptAfter, type Plan, pauseEndOf, planOf, statusOf, type World } from './model.ts';

const recordSchema = z.object({ license: z.string(), issuedAtMs: z.int(), urgentAtMs: z.int(), fileEndsAtMs: z.int() });
const unavailable = 'ACTIVATION_UNAVAILABLE';
const sale = { products: { cad: 9 }, for: '3y' };
/** After this time a request that was cut short is a `problem`, and a new record has another `issuedAtMs`. */
const stepMs = waitMs + 1000;
/** No program starts this close to the end of a pause, where the real seconds of a case would decide. */
const marginMs = 15_000;
const never = (): Promise<void> => new Promise(() => {});

/** The case fails with every deviation from the model, since the model reads the record anew for each program. */
export function activationCase(vendor: string, history: History): Case {
  const { processes, steps, ...rest } = history;
  return {
    vendor,
    logins: processes.map(({ login }) => login),
    input: { ...rest, steps: steps.map((step, at) => `${at}: ${step.join(' ')}`).join(', ') },
    play: (desk) =>
      playStory({ desk, vendor, sale }, async (ann) => {
        await using network = await Network.open(ann.site);
        const faults = await new Performance(ann, network, history).play();
        expectThat(faults.length === 0, faults.join('\n    '));
      }),
  };
}

class Performance {
  readonly #ann: Customer;
  readonly #network: Network;
  readonly #history: History;
  readonly #vendor = { isDown: false, isRefunded: false, hasAddOn: false };
  readonly #docks: number[] = [];
  readonly #faults: string[] = [];
  #attempt: Attempt | undefined;
  #step = '';
  /** The message of the last call that has failed. */
  #message = '';

  constructor(ann: Customer, network: Network, history: History) {
    this.#ann = ann;
    this.#network = network;
    this.#history = history;
  }

  async play(): Promise<readonly string[]> {
    const [ann, { laptop, start, steps, hasOtherLicense }] = [this.#ann, this.#history];
    const { machine } = ann.desk;
    addCard(machine, laptop.card);
    if (laptop.disk !== undefined) addDisk(machine, laptop.disk);
    for (const step of start.steps) await this.#take(step);
    await ann.activate({}, start.process);
    if (hasOtherLicense) machine.write(`${ann.directory()}/other.lic`, await ann.desk.sign('OTHER', { count: 9 }));
    for (const [at, step] of steps.entries()) {
      this.#step = `Step ${at} (${step.join(' ')})`;
      ann.pass(stepMs / dayMs);
      if (Math.abs(pauseEndOf(this.#attempt) - ann.nowMs()) < marginMs) ann.pass((2 * marginMs) / dayMs);
      await this.#take(step);
    }
    this.#step = 'The release';
    ann.site.fault = undefined;
    const { licenseId } = ann.record();
    const released = await orRefusal(ann.run((one) => one.deactivate(licenseId), {}, start.process));
    this.#expect('its result', released instanceof Refusal ? released.code : ann.files(), []);
    return this.#faults;
  }

  async #take(step: Step): Promise<unknown> {
    const [ann, vendor] = [this.#ann, this.#vendor];
    const { machine } = ann.desk;
    switch (step[0]) {
      case 'run':
        return this.#run(step[1], step[2], step[3]);
      case 'together':
        return this.#together(step[1]);
      case 'sleep':
        return this.#sleep(step[1], step[2]);
      case 'pass':
        return ann.pass((step[1] * minuteMs) / dayMs);
      case 'route':
        return Object.assign(this.#network.states, { [step[1]]: step[2] });
      case 'service':
        vendor.isDown = step[1] === 'down';
        return Object.assign(ann.site, { fault: vendor.isDown ? down : undefined });
      case 'dock':
        this.#docks.push(step[1]);
        return dock(machine, step[1], step[2]);
      case 'undock':
        return this.#docks.splice(0).map((number) => undock(machine, number));
      case 'new card':
        machine.remove(`/sys/class/net/eth${this.#history.laptop.card}`);
        return addCard(machine, 99);
      case 'add-on':
        if (!vendor.isRefunded && !vendor.hasAddOn) await ann.site.order({ add: { cam: 9 } });
        vendor.hasAddOn ||= !vendor.isRefunded;
        return undefined;
      case 'refund':
        if (!vendor.isRefunded) await ann.site.order({ cancel: true });
        vendor.isRefunded = true;
        return undefined;
    }
  }

  /** A program that makes one call, and quits. */
  async #run(process: number, call: Call, pace: Pace): Promise<void> {
    const [{ site, desk }, { states }] = [this.#ann, this.#network];
    const product = await this.#open(process);
    const { variable } = states;
    if (pace === 'silent proxy') states.variable = 'silent';
    const world = this.#begin();
    const plan = planOf(world, process, call, pace === 'far');
    const [{ problem, isRunningOut } = {}] = await product.activations();
    this.#expect('the activation', { problem, isRunningOut }, statusOf(world));

    // A call of `refresh` or `activate` does not take the hour before it ends.
    const isHeld = plan.arrives && call !== 'refresh' && call !== 'activate' && /overlapped|killed/.test(pace);
    // The other program is ready before, because the first one waits only 5 s.
    const second = this.#history.processes.findIndex((_, at) => at !== process);
    const other = isHeld ? await this.#open(second === -1 ? process : second) : undefined;
    const arrival = new Promise<(value?: unknown) => void>((arrive) => {
      if (isHeld) site.delay = () => new Promise(arrive);
    });
    if (pace === 'slow') site.delay = () => sleep(100);
    if (pace === 'far') site.delay = plan.isDenied ? () => sleep(waitMs + 1500) : never;
    const beganMs = performance.now();
    const result = this.#call(product, call);
    const answer = await Promise.race([arrival, result.then(() => undefined)]);
    const isKilled = answer !== undefined && pace === 'killed';
    if (answer !== undefined) {
      site.delay = undefined;
      if (isKilled) await desk.processes.kill(process);
      else if (other !== undefined) await this.#call(other, 'features');
      answer();
    }
    const outcome = isKilled ? undefined : await result;
    const isOvertaken = plan.isProbe && performance.now() - beganMs >= shortWaitMs && outcome === 'UNKNOWN_FEATURE';
    if (!isKilled) await product.close();
    await other?.close();
    site.delay = undefined;
    states.variable = variable;
    const isRefreshed = this.#file().issuedAtMs > world.file.issuedAtMs;
    if (isOvertaken) {
      // On a busy machine the request can outlast the call's second, and closing may then have cut it short.
      const problem = isRefreshed ? undefined : (this.#ann.attempt()?.code ?? unavailable);
      this.#attempt = attemptAfter(world, problem, true);
      return;
    }
    if (!isKilled) {
      this.#expect(`the result${plan.isDenied ? ' after the end of the file' : ''}`, outcome, plan.result);
      this.#expect('"the file is new"', isRefreshed, plan.problem === undefined);
    }
    if (outcome === unavailable) this.#expectAdvice(plan);
    this.#expectTraffic(plan);
    if (plan.asks !== true) return;
    if (call !== 'activate') this.#attempt = attemptAfter(world, isKilled ? unavailable : plan.problem, plan.isProbe);
    else if (outcome === 'ok') this.#attempt &&= { ...this.#attempt, pauseMs: undefined };
    this.#expect('"pauseMs"', this.#ann.attempt()?.pauseMs, this.#attempt?.pauseMs);
  }

  #expectAdvice({ advice }: Plan): void {
    const [said] = /If this network requires a proxy.*$|\w+ is ignored: /.exec(this.#message) ?? [];
    this.#expect(`the advice in "${this.#message}"`, said, advice);
    this.#expect('"the message has the password"', this.#message.includes('secret'), false);
  }

  /** Programs that start together. They share one request, and so its result, if all have the same way to the vendor. */
  async #together(processes: readonly number[]): Promise<void> {
    const world = this.#begin();
    const plans = processes.map((process) => planOf(world, process, 'cad'));
    const [plan] = plans;
    if (plan === undefined) return;
    const alike = processes.filter(
      (_, at) => plans[at]!.problem === plan.problem && plans[at]!.arrives === plan.arrives,
    );
    const products = await Promise.all(alike.map((process) => this.#open(process)));
    const results = await Promise.all(products.map((product) => this.#call(product, 'cad')));
    for (const product of products) await product.close();
    this.#expect('the results', [...new Set(results)], [plan.result]);
    // A denied call that begins after another's failure asks again.
    if (!plan.isDenied || plan.problem === undefined)
      this.#expect('the number of requests', this.#ann.site.requests.length, Number(plan.arrives));
    if (plan.asks === true) this.#attempt = attemptAfter(world, plan.problem);
  }

  /** A program with retake holds a seat during a sleep. A checkout then makes it look at the clock. */
  async #sleep(process: number, minutes: number): Promise<void> {
    await this.#run(process, 'cad', 'quick');
    if (this.#ann.nowMs() >= this.#file().fileEndsAtMs) return;
    const product = await this.#open(process, true);
    const seat = await orRefusal(product.checkout('cad'));
    if (seat instanceof Refusal) return product.close();
    const asleep = this.#begin();
    await this.#ann.sleep((minutes * minuteMs) / dayMs);
    const world = { ...asleep, nowMs: this.#ann.nowMs() };
    const plan = planOf(world, process, 'cad');
    this.#expect('the result after the sleep', await this.#call(product, 'cad'), plan.result);
    if (plan.asks === true) this.#attempt = attemptAfter(world, plan.problem);
    if (plan.problem === undefined || world.nowMs < world.file.fileEndsAtMs)
      await until('the seat after the sleep', async () => (await seat.holds()) || seat.hasEnded);
    else if (plan.isDenied) this.#expect('"holds" without a file', await seat.holds(), false);
    if (!this.#attempt?.isRefused) this.#expect('"the seat has ended despite retake"', seat.hasEnded, false);
    await product.close();
  }

  #open(process: number, retake?: boolean): Promise<Product> {
    const [ann, { host, option }] = [this.#ann, this.#history];
    const proxy = option && { [option]: proxyUrl('option') };
    return ann.open({ activation: ann.site.urlAt(host), retake, ...proxy }, process);
  }

  async #call(product: Product, call: Call): Promise<string> {
    const calls = {
      cad: () => product.checkout('cad'),
      cam: () => product.checkout('cam'),
      features: async () => [...new Set((await product.features()).map(({ feature }) => feature))].toSorted().join(' '),
      refresh: () => product.refresh(),
      activate: () => product.activate(this.#ann.key),
    };
    const result = await orRefusal<unknown>(calls[call]());
    if (!(result instanceof Refusal)) return typeof result === 'string' ? result : 'ok';
    this.#message = result.message;
    return result.code;
  }

  /** Forgets the traffic of earlier programs. */
  #begin(): World {
    this.#network.reset();
    this.#ann.site.requests.length = 0;
    const [history, routes, vendor] = [this.#history, this.#network.states, this.#vendor];
    return { history, routes, vendor, nowMs: this.#ann.nowMs(), file: this.#file(), attempt: this.#attempt };
  }

  #file(): World['file'] {
    const { license, ...times } = recordSchema.parse(this.#ann.record());
    return { ...times, hasAddOn: license.includes('"cam"') };
  }

  #expectTraffic({ asks, routes, arrives }: Plan): void {
    const when = asks === true ? '' : ` ${asks}`;
    this.#expect(`the routes${when}`, [...new Set(this.#network.connections)], routes);
    this.#expect(`the number of requests${when}`, this.#ann.site.requests.length, Number(arrives));
  }

  #expect(what: string, actual: unknown, expected: unknown): void {
    if (isDeepStrictEqual(actual, expected)) return;
    this.#faults.push(
      `${this.#step}: expected ${what} to be ${JSON.stringify(expected)}, but got ${JSON.stringify(actual)}.`,
    );
  }
}

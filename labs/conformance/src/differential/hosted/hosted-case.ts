// Plays a generated history of hosted keys, and compares each program with the model.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { errorMessage } from '@lic/interfaces';
import { dayMs } from '@lic/runtime/internal/durations';
import { sleep } from '@lic/support/waiting';
import * as z from 'zod';
import { expectEqual, expectThat, Refusal } from '../../runner/expectations.ts';
import type { Product } from '../../runner/product.ts';
import { type Customer, expectMessage, playStory, shortWaitMs, tooLongMs } from '../activation/customer.ts';
import { proxyAdvice } from '../activation/network.ts';
import { down } from '../activation/vendor-site.ts';
import { type Case, cad, orRefusal } from '../desk.ts';
import type { Login } from '../machine/login.ts';
import { type Buyer, type Feature, type History, hasProxy, keyInVariable, type Pace, type Step } from './history.ts';
import { HostedSite, hostedAddresses, type Place } from './hosted-site.ts';
import {
  type Bounds,
  firstPause,
  keptPauseOf,
  moving,
  type Plan,
  pauseEndsOf,
  planOf,
  refreshResult,
  verdictOn,
  type World,
} from './model.ts';

const recordSchema = z.object({
  licenseId: z.string(),
  token: z.string(),
  issuedAtMs: z.int(),
  refreshAtMs: z.int(),
  addresses: z.array(z.string()),
  access: z.object({ secret: z.string() }).nullish(),
});

/** The sales end before a desktop's file and the trial do. */
const saleDays = 15;
const sale = { products: { cad: 9 }, for: `${saleDays}d`, machines: undefined, hosted: true };
/** No program starts this shortly before the end of a pause, where the real seconds of a case would decide. */
const marginMs = 6_000;
/** The values of `controlWaitMs`: for a call that waits in vain, for one that also needs an answer, and for any other. */
const controlWaits = { inVain: 100, mixed: 300, ample: 20_000 } as const;
const unreachableMessage = 'NO_SERVER: The hosted seats are unreachable.';

/** The case ends with the first deviation from the model. */
export function hostedCase(vendor: string, history: History, logins: readonly Login[]): Case {
  return {
    vendor,
    logins,
    input: { ...history, steps: history.steps.map((step, at) => `${at}: ${step.join(' ')}`).join(', ') },
    play: (desk) =>
      playStory({ desk, vendor, sale, hostedAt: hostedAddresses.first }, async (ann) => {
        await using hosting = await HostedSite.open(ann);
        await new Performance(ann, hosting, history).play();
      }),
  };
}

function controlWaitOf({ waitsOut, needsAnswer, needsRefusal }: Plan): number {
  if (waitsOut === 0) return controlWaits.ample;
  return needsAnswer || needsRefusal ? controlWaits.mixed : controlWaits.inVain;
}

/** The time after which a call may have met a limit that the plan counts on not meeting, as on a busy machine. */
function timeForPlan(plan: Plan, world: World): number {
  return Math.min(
    plan.waitsOut > 0 && plan.needsAnswer ? (plan.waitsOut + 1) * controlWaits.mixed : Infinity,
    plan.isDue && world.isServiceUp ? shortWaitMs : Infinity,
  );
}

function expectWithin(what: string, actual: number | undefined, [min, max]: Bounds): void {
  const isWithin = actual !== undefined && actual >= min && actual <= max;
  expectThat(isWithin, `Expected ${what} to be from ${min} to ${max}, but got ${actual}.`);
}

const codeOf = (result: unknown): string => (result instanceof Refusal ? result.code : 'ok');

const newSale = () => ({ isReplaced: false, hasEnded: false, isMoving: false });

class Performance {
  readonly #ann: Customer;
  readonly #hosting: HostedSite;
  readonly #history: History;
  readonly #sales = { ann: newSale(), job: newSale() };
  /** What calls off the move of each customer who is moving. */
  readonly #callOffs = new Map<Buyer, () => Promise<void>>();
  /** The newest key of each customer. */
  readonly #keys: Record<Buyer, string>;
  /** What no message, log or attempt may contain. */
  readonly #secrets = new Set([keyInVariable]);
  #trial: string | undefined;
  #hasTrialBegun = false;
  #isServiceUp = true;
  #haveSalesExpired = false;
  readonly #cancelled = new Set<Buyer>();

  constructor(ann: Customer, hosting: HostedSite, history: History) {
    this.#ann = ann;
    this.#hosting = hosting;
    this.#history = history;
    this.#keys = { ann: ann.key, job: '' };
  }

  async play(): Promise<void> {
    await this.#setUp();
    for (const [at, step] of this.#history.steps.entries())
      await this.#take(step).catch((error: unknown) => {
        throw new Error(`Step ${at} (${step.join(' ')}): ${errorMessage(error)}`);
      });
    this.#ann.expectUnwritten([...this.#secrets]);
    const hellos = this.#hosting.ownServer?.all('hello') ?? [];
    expectThat(!hellos.some((hello) => 'access' in hello), "The customer's own server has got a proof.");
  }

  async #setUp(): Promise<void> {
    const ann = this.#ann;
    const { job, user, trial, hasDesktopKey } = this.#history;
    if (job !== undefined) {
      this.#keys.job = await ann.site.sell({ ...sale, customer: 'job', licensee: 'Job' });
      this.#updateVariable();
    }
    const features = ['cad', 'sim'].map((name) => ({ ...cad, name, count: 9, days: 90 }));
    if (trial !== 'none') this.#trial = await ann.desk.sign('TRIAL', {}, { features });
    this.#hasTrialBegun = trial === 'begun';
    if (this.#hasTrialBegun) await ann.checkout({ trial: this.#trial }, user);
    if (!hasDesktopKey) return;
    const key = await ann.site.sell({ customer: 'desk', licensee: 'Desk', products: { cam: 9 } });
    await ann.run((one) => one.activate(key), {}, user);
  }

  async #take(step: Step): Promise<unknown> {
    const ann = this.#ann;
    switch (step[0]) {
      case 'checkout':
        return this.#checkout([step[1]], step[2], step[3]);
      case 'together':
        return this.#together(step[1]);
      case 'activate':
        return this.#activate(step[1]);
      case 'refresh':
        return this.#refresh(step[1]);
      case 'deactivate':
        return this.#deactivate(step[1]);
      case 'pass':
        return ann.pass((step[1] * 1000) / dayMs);
      case 'service':
        this.#isServiceUp = step[1] === 'up';
        ann.site.fault = this.#isServiceUp ? undefined : down;
        return undefined;
      case 'hosting':
        return this.#hosting.setUp(step[1] === 'up');
      case 'move':
        return this.#hosting.moveTo(step[1]);
      case 'update the variable':
        return this.#updateVariable();
      case 'the sales expire':
        return this.#expire();
      case 'begin a move':
        return this.#beginMove(step[1]);
      case 'call the move off':
        return this.#callOffMove(step[1]);
      case 'replace':
      case 'cancel':
      case 'renew':
        return this.#changeSale(step[0], step[1]);
    }
  }

  async #changeSale(change: 'replace' | 'cancel' | 'renew', customer: Buyer): Promise<void> {
    const { site } = this.#ann;
    const state = this.#sales[customer];
    if (this.#cancelled.has(customer) || state.hasEnded !== (change === 'renew')) return;
    if (change === 'cancel') this.#cancelled.add(customer);
    if (change === 'replace') {
      this.#keys[customer] = await site.sales.key(customer, { replace: true });
      state.isReplaced = true;
    } else {
      await site.order(change === 'cancel' ? { customer, cancel: true } : { customer, renew: '1y' });
      state.hasEnded = change === 'cancel';
    }
    await this.#hosting.restart();
  }

  async #beginMove(customer: Buyer): Promise<void> {
    this.#callOffs.set(customer, await this.#ann.site.beginMove(customer, this.#keys[customer]));
    this.#sales[customer].isMoving = true;
    await this.#hosting.restart();
  }

  async #callOffMove(customer: Buyer): Promise<void> {
    await this.#callOffs.get(customer)?.();
    this.#sales[customer].isMoving = false;
    await this.#hosting.restart();
  }

  async #expire(): Promise<void> {
    if (this.#haveSalesExpired) return;
    this.#haveSalesExpired = true;
    for (const state of Object.values(this.#sales)) state.hasEnded = true;
    this.#ann.pass(saleDays + 2);
    await this.#hosting.restart();
  }

  #updateVariable(): void {
    const key = this.#keys.job;
    this.#ann.site.editRequest = (body) => body.replace(keyInVariable, key);
    this.#sales.job.isReplaced = false;
  }

  async #activate(process: number): Promise<void> {
    const key = this.#keys.ann;
    this.#secrets.add(key);
    const result = await orRefusal(this.#ann.run((one) => one.activate(key), {}, process));
    const verdict = verdictOn({ ...this.#sales.ann, isReplaced: false }, this.#isServiceUp);
    expectEqual('the result', codeOf(result), verdict ?? 'ok');
    if (result instanceof Refusal) return;
    this.#sales.ann.isReplaced = false;
    expectEqual('"isHosted" and "problem"', [result.isHosted, result.problem], [true, undefined]);
    const { record, attempt } = this.#begin();
    expectEqual('the place and the pause', [record?.place, attempt?.pauseMs], [this.#hosting.place, undefined]);
  }

  async #refresh(process: number): Promise<void> {
    const world = this.#begin();
    const token = this.#record()?.token;
    const product = await this.#open(process);
    const result = await orRefusal(product.refresh());
    await product.close();
    expectEqual('the result', codeOf(result), refreshResult(world));
    expectEqual('the number of requests', this.#requestsWith(token), Number(token !== undefined));
    const pauseMs = this.#begin().attempt?.pauseMs;
    if (codeOf(result) === moving) expectWithin('the pause', pauseMs, firstPause);
    else expectEqual('the pause', pauseMs, keptPauseOf(world));
  }

  async #deactivate(process: number): Promise<void> {
    const record = this.#record();
    if (record === undefined) return;
    const product = await this.#open(process);
    await product.deactivate(record.licenseId);
    await product.close();
    expectEqual('the record and the requests', [this.#record(), this.#ann.site.requests], [undefined, []]);
  }

  /** Programs that start together share one request. That needs one plan, which does not depend on who is first. */
  #together(processes: readonly number[]): Promise<void> {
    const world = this.#begin();
    const plans = processes.map((process) => planOf(world, { process, feature: 'cad' }));
    const plan = plans[0]!;
    const alike = processes.filter((_, at) => JSON.stringify(plans[at]) === JSON.stringify(plan));
    const isRace = plan.isDue || plan.needsRefusal || plan.requests.ann[0] !== plan.requests.ann[1];
    return this.#checkout(isRace ? alike.slice(0, 1) : alike, 'cad', 'slow');
  }

  /** Programs that check a feature out, and quit. */
  async #checkout(processes: readonly number[], feature: Feature, pace: Pace): Promise<void> {
    const ann = this.#ann;
    const world = { ...this.#begin(), isServiceUp: this.#isServiceUp && pace !== 'silent' };
    const token = this.#record()?.token;
    const plan = planOf(world, { process: processes[0]!, feature });
    const options = { trial: this.#trial, controlWaitMs: controlWaitOf(plan) };
    const products = await Promise.all(processes.map((process) => this.#open(process, options)));
    if (pace !== 'quick') ann.site.delay = () => (pace === 'slow' ? sleep(50) : new Promise(() => {}));
    const beganMs = performance.now();
    const seats = await Promise.all(products.map((product) => orRefusal(product.checkout(feature))));
    const tookMs = performance.now() - beganMs;
    await Promise.all(products.map((product) => product.close()));
    ann.site.delay = undefined;

    const results = seats.map((seat) =>
      seat instanceof Refusal ? seat.code : `${seat.facts.source} ${seat.facts.licensee}`,
    );
    this.#hasTrialBegun ||= results.includes('trial Ann');
    const errors = seats.filter((seat) => seat instanceof Refusal);
    for (const { message } of errors)
      expectThat(
        ![...this.#secrets].some((secret) => message.includes(secret)),
        `The message has a secret. ${message}`,
      );
    const limitMs = plan.waitsOut === 0 ? controlWaits.ample : tooLongMs;
    expectThat(tookMs < limitMs, `The call has waited until it gave up, with ${results.join(', ')}.`);
    // On a busy machine a timer can overtake the plan. The next plan begins with what is on the disk.
    const hasPauseEnded = pauseEndsOf(world.attempt).some((endMs) => world.nowMs < endMs && ann.nowMs() >= endMs);
    const isRefusalLate = plan.needsRefusal && errors.some(({ message }) => message.includes(unreachableMessage));
    if (tookMs >= timeForPlan(plan, world) || hasPauseEnded || isRefusalLate) return;

    const messages = errors.map(({ message }) => ` ${message}`).join('');
    expectThat(
      results.every((one) => one === plan.result),
      `Expected ${plan.result}, but got ${results.join(', ')}.${messages}`,
    );
    for (const [at, error] of errors.entries()) this.#expectAdvice(error, plan, processes[at]!);
    expectWithin("the activation's requests", this.#requestsWith(token), plan.requests.ann);
    expectWithin("the variable's requests", this.#requestsWith(keyInVariable), plan.requests.job);
    if (plan.pauseMs !== undefined) expectWithin('the pause', this.#attempt()?.pauseMs ?? 0, plan.pauseMs);
    if (world.record?.place === 'own') expectEqual("the proxy's connections for own servers", this.#hosting.proxied, 0);
  }

  #expectAdvice(error: Refusal, { isUnreachable, isPaused }: Plan, process: number): void {
    if (error.code === 'LICENSE_KEY_UNKNOWN' && process !== this.#history.job) expectMessage(error, 'new key');
    const saysPaused = /The hosted seats of .+ are paused\. The seats are being moved/.test(error.message);
    expectEqual(`"the seats are called paused" in ${error.message}`, saysPaused, isPaused);
    expectThat(!/quorum/i.test(error.message), `The message is meant for a triad. ${error.message}`);
    if (isPaused) expectThat(!/proxy/i.test(error.message), `The message blames a proxy. ${error.message}`);
    if (!isUnreachable) return;
    expectMessage(error, unreachableMessage);
    expectEqual(
      `"the advice on proxies is given" in ${error.message}`,
      error.message.includes(proxyAdvice),
      !hasProxy(process),
    );
  }

  /** Starts a program. The traffic counts from then, since a request that the last one has cut short may arrive late. */
  async #open(process: number, options: Parameters<Customer['open']>[0] = {}): Promise<Product> {
    const product = await this.#ann.open(options, process);
    this.#ann.site.requests.length = 0;
    this.#hosting.proxied = 0;
    return product;
  }

  /** Reads the state before a program, and lets a pause end that is about to. */
  #begin(): World {
    const ann = this.#ann;
    const attempt = this.#attempt();
    for (const endMs of pauseEndsOf(attempt)) {
      const leftMs = endMs - ann.nowMs();
      if (leftMs > 0 && leftMs < marginMs) ann.pass(marginMs / dayMs);
    }
    const stored = this.#record();
    const { place, isUp } = this.#hosting;
    return {
      history: this.#history,
      nowMs: ann.nowMs(),
      record: stored && { ...stored, place: placeOf(stored.addresses) },
      attempt,
      hasTrialBegun: this.#hasTrialBegun,
      sales: this.#sales,
      isServiceUp: this.#isServiceUp,
      hosting: { place, isUp },
    };
  }

  #record(): z.infer<typeof recordSchema> | undefined {
    const directory = this.#ann.directory();
    const name = existsSync(directory)
      ? readdirSync(directory).find((one) => /^hosted-.*\.json$/.test(one))
      : undefined;
    if (name === undefined) return undefined;
    const record = recordSchema.parse(JSON.parse(readFileSync(`${directory}/${name}`, 'utf8')));
    this.#secrets.add(record.token).add(record.access?.secret ?? record.token);
    return record;
  }

  #attempt(): World['attempt'] {
    return this.#ann.attempt('hosted-');
  }

  /** Counts the requests with this key or token. */
  #requestsWith(text: string | undefined): number {
    return this.#ann.site.requests.filter(({ body }) => text !== undefined && body.includes(text)).length;
  }
}

function placeOf(addresses: readonly string[]): Place {
  const hosted = (['first', 'second', 'hidden'] as const).find((place) => addresses.includes(hostedAddresses[place]));
  return hosted ?? 'own';
}

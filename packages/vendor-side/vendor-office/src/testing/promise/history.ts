import { readFile, writeFile } from 'node:fs/promises';
import { parseLicense } from '@lic/core';
import { featureGraceEndMs } from '@lic/core/internal';
import { errorCode } from '@lic/interfaces';
import { seededRandom } from '@lic/runtime/internal/virtual';
import fc from 'fast-check';
import { expect } from 'vitest';
import { dateOf, dayAt, dayOf } from '../../input/calendar.ts';
import type { Order } from '../../input/order.ts';
import { crashingDisk } from '../crashing-disk.ts';
import { hostOf, requestOf, salesOffice } from '../sales-office.ts';
import { products, type SampleOffice, type SampleOptions } from '../sample-office.ts';
import { PlacesModel } from './model.ts';

const weights = {
  activate: 12,
  offline: 1,
  refresh: 6,
  deactivate: 7,
  release: 2,
  wait: 4,
  machines: 1,
  catalog: 1,
  refund: 1,
  rekey: 1,
};
const kinds = Object.entries(weights).flatMap(([kind, weight]) =>
  Array.from({ length: weight }, () => kind as keyof typeof weights),
);
const moves = ['activate', 'activate', 'activate', 'deactivate', 'release', 'wait'] as const;
const fileLengths = Array.from({ length: 8 }, (_, at) => ({ offline: at % 2 === 0, wholeTerm: at === 7 }));
const sold = { products: { compare: 1 }, for: '200d' };

interface Token {
  readonly name: string;
  readonly stay: number;
  readonly token: string;
  readonly licenseId: string;
  readonly lastDay: number;
}

type Shop = Awaited<ReturnType<typeof salesOffice>>;

/** The store that histories are played on. */
interface StoreUnderTest extends Pick<SampleOptions, 'openStore'> {
  /** The store fails after this many steps, and the number is then negative. */
  readonly crash: { stepsLeft: number };
  /** The lines of `acme`. */
  readJournal(sample: SampleOffice): Promise<string>;
  restoreJournal(sample: SampleOffice, backup: string): Promise<void>;
}

const directory = (): StoreUnderTest => ({
  crash: crashingDisk(),
  readJournal: (sample) => readFile(sample.journalPath(), 'utf8'),
  restoreJournal: (sample, backup) => writeFile(sample.journalPath(), backup),
});

/**
 * Plays a random history of one sale for each seed. Returns the kinds of outcome that have occurred, and each history's
 * answers, followed by its journal.
 */
export async function playHistories(
  seeds: readonly number[],
  store = directory(),
): Promise<{ seen: Set<string>; traces: unknown[][] }> {
  const seen = new Set<string>();
  const traces: unknown[][] = [];
  for (const seed of seeds) {
    await using shop = await salesOffice(sold, {}, { seed, openStore: store.openStore });
    // A database's clock is not on the history's virtual time.
    shop.sample.office.store.sharedTimeMs = async () => shop.sample.nowMs;
    const history = new History(shop, { store, seed, seen });
    await history.play();
    traces.push([...history.answers, await store.readJournal(shop.sample)]);
  }
  return { seen, traces };
}

interface Run {
  readonly store: StoreUnderTest;
  readonly seed: number;
  readonly seen: Set<string>;
}

/** Does each step in a real office and in the model, and ends with a restore. */
class History {
  readonly answers: unknown[] = [];
  readonly #shop: Shop;
  readonly #run: Run;
  readonly #dice: number[];
  readonly #model = new PlacesModel();
  /** Each token that was given out. Copies of old ones come back at any time. */
  readonly #tokens: Token[] = [];
  #backup = '';
  #step = '';

  constructor(shop: Shop, run: Run) {
    this.#shop = shop;
    this.#run = run;
    this.#dice = fc.sample(fc.noBias(fc.nat()), { seed: run.seed, numRuns: 1000 });
    this.#model.today = dayOf(shop.sample.today);
    this.#model.lastDay = this.#model.today + 199;
  }

  async play(): Promise<void> {
    await this.#steps.catalog();
    await this.#steps.machines();
    for (let at = 0; at < 80; at++) {
      // Each order makes a new backup, so the last steps have none, and the restore forgets them all.
      const choices = at < 60 ? kinds : moves;
      const kind = this.#model.hasEnded && this.#below(3) === 0 ? 'refund' : (this.#pick(choices) ?? 'wait');
      this.#step = `seed ${this.#run.seed}, step ${at}: ${kind}`;
      await this.#steps[kind]();
    }
    for (const name of this.#model.active) await this.#activate(false, name);
    if (!this.#model.hasEnded) await this.#restore();
  }

  readonly #steps: Record<keyof typeof weights, () => Promise<void> | void> = {
    activate: () => this.#activate(false),
    offline: () => this.#activate(true),
    refresh: async () => {
      const token = this.#pick(this.#tokens.slice(-8));
      if (token === undefined) return;
      // A refund revokes the license of a machine that has a file for the whole term.
      const { licenses } = await this.#shop.sample.office.revoked();
      const expected = this.#model.refresh(token.name, { isRevoked: licenses.includes(token.licenseId) });
      this.#check(token.name, await this.#expect(expected, () => this.#shop.refresh(token)));
    },
    deactivate: async () => {
      const token = this.#pick(this.#tokens.slice(-3));
      if (token === undefined) return;
      await this.#expect(this.#model.deactivate(token.name, token.stay), () => this.#shop.service.deactivate(token));
    },
    release: async () => {
      const name = this.#pick(this.#model.active);
      if (name === undefined) return;
      this.#model.releaseByClerk(name);
      await this.#shop.sales.release('acme', name);
    },
    wait: () => {
      const { days } = this.#model.rules;
      this.#model.today += this.#pick([1, 1, 3, days - 1, days]) ?? 0;
      this.#shop.sample.today = dateOf(this.#model.today);
    },
    machines: async () => {
      if (this.#model.hasEnded) return;
      this.#model.order();
      this.#model.machines = 1 + ((this.#model.machines + this.#below(2)) % 3);
      await this.#order({ machines: this.#model.machines });
    },
    catalog: () => {
      this.#model.rules = {
        days: this.#pick([2, 7, 30, 60]) ?? 0,
        earlyMoves: this.#pick([0, 1, 2, 0, 1, '70%']) ?? 0,
        ...(this.#pick(fileLengths) ?? { offline: false, wholeTerm: false }),
      };
      return this.#shop.sample.sell({ compare: products.compare }, { activation: this.#model.rules });
    },
    /** A customer without a license buys again instead. */
    refund: async () => {
      const { hasEnded, isCancelled, today } = this.#model;
      this.#model.order();
      await this.#order(isCancelled ? sold : hasEnded ? { renew: sold.for } : { cancel: true });
      Object.assign(this.#model, { isCancelled: !hasEnded, lastDay: today + 199 });
    },
    rekey: async () => {
      this.#shop.key = await this.#shop.sales.key('acme', { replace: true });
      await this.#backUp();
    },
  };

  async #activate(isOffline: boolean, name = `pc${this.#below(7)}`): Promise<void> {
    const request = {
      ...requestOf(this.#shop.key, name),
      hostId: hostOf(`m${name}`, `c${name}`, `cdock${this.#below(3)}`),
    };
    const call = () => this.#shop.service[isOffline ? 'activateOffline' : 'activate'](request);
    this.#check(name, await this.#expect(this.#model.activate(name, isOffline), call));
  }

  async #order(order: Partial<Order>): Promise<void> {
    await this.#expect(
      'ok',
      async () => (await this.#shop.order({ ...order, reference: `order ${this.#step}.` })).entry,
    );
    await this.#backUp();
  }

  /** A clerk enters lost orders again, so the backup has them all. */
  async #backUp(): Promise<void> {
    this.#backup = await this.#run.store.readJournal(this.#shop.sample);
  }

  /** Sometimes the first attempt crashes. The caller repeats it, and must get what the model says without a crash. */
  async #expect<Result>(expected: string, call: () => Promise<Result>): Promise<Result | undefined> {
    const [{ crash }, { seen }] = [this.#run.store, this.#run];
    // The number of a disk's steps depends on the file system's clock, so a crash may come before or after an id is
    // generated. Both attempts get the same ids, so that the journal does not depend on that.
    const attempt = (): Promise<Result> => {
      const random = seededRandom(`${this.#step} ${this.answers.length}`);
      this.#shop.sample.office.store.randomHex = (bytes) => Buffer.from(random.bytes(bytes)).toString('hex');
      return call();
    };
    if (this.#below(4) === 0) {
      crash.stepsLeft = this.#below(30);
      await attempt().catch(() => {});
      const hasCrashed = crash.stepsLeft < 0;
      crash.stepsLeft = Infinity;
      if (hasCrashed) await this.#shop.restart().then(() => seen.add('crash'));
    }
    const [outcome, result] = await attempt().then(
      (value) => ['ok', value] as const,
      (error: unknown) => [errorCode(error)] as const,
    );
    expect(outcome, this.#step).toBe(expected);
    seen.add(outcome);
    this.answers.push([outcome, result]);
    return result;
  }

  #check(name: string, answer: { readonly license: string; readonly token?: string } | undefined): void {
    if (answer === undefined) return;
    const { hosts, limit, lastDay, licenseId } = this.#signed(answer.license);
    expect(hosts, `the promise, ${this.#step}`).toBeLessThanOrEqual(limit);
    expect(lastDay, this.#step).toBe(this.#model.fileEnd(name));
    if (hosts === limit && limit > this.#model.machines) this.#run.seen.add('all moves used');
    if (answer.token !== undefined)
      this.#tokens.push({ name, stay: this.#model.host(name).stay, token: answer.token, lastDay, licenseId });
  }

  #signed(license: string) {
    const { id: licenseId, hostId = '', features } = parseLicense(license);
    const lastDay = dayAt(Math.max(...features.map((one) => featureGraceEndMs(one))) - 1);
    return { ...this.#model.signed(hostId, lastDay), lastDay, licenseId };
  }

  /** All tokens come back in a random order. The machines that were active go on, and no new one gets in. */
  async #restore(): Promise<void> {
    const [shop, model] = [this.#shop, this.#model];
    this.#step = `seed ${this.#run.seed}, after the restore`;
    await this.#run.store.restoreJournal(shop.sample, this.#backup);
    await shop.restart({ isRestored: true });
    // Until a clerk approves the sale, a machine keeps a file that is longer than its next one would be.
    const isLonger = (lastDay: number, name?: string): boolean =>
      lastDay >
      (name === undefined ? Math.min(model.lastDay, model.today + model.rules.days - 1) : model.fileEnd(name));
    for (const left = [...this.#tokens]; left.length > 0; ) {
      const [{ token = '', lastDay = 0 } = {}] = left.splice(this.#below(left.length), 1);
      const answer = await shop.refresh({ token }).catch(errorCode);
      const refusals = ['MACHINE_RELEASED', 'NO_PLACES', ...(isLonger(lastDay) ? ['ACTIVATION_UNAVAILABLE'] : [])];
      if (typeof answer === 'string') expect(refusals, this.#step).toContain(answer);
      else {
        const { hosts, limit } = this.#signed(answer.license);
        expect(hosts, this.#step).toBeLessThanOrEqual(2 * limit);
      }
    }
    await this.#expect('NEEDS_CLERK', () => shop.activate('new', { key: shop.key }));
    for (const token of new Map(this.#tokens.map((one) => [one.name, one])).values())
      if (
        model.refresh(token.name) === 'ok' &&
        token.stay === model.host(token.name).stay &&
        token.lastDay >= model.today
      )
        await this.#expect(isLonger(token.lastDay, token.name) ? 'ACTIVATION_UNAVAILABLE' : 'ok', () =>
          shop.refresh(token),
        );
    if ((await this.#run.store.readJournal(shop.sample)).includes('isRecovered')) this.#run.seen.add('recovered');
  }

  #below(count: number): number {
    return (this.#dice.pop() ?? 0) % count;
  }

  #pick<Item>(items: readonly Item[]): Item | undefined {
    return items[this.#below(items.length)];
  }
}

import { isDeepStrictEqual } from 'node:util';
import { sha256Hex } from '@lic/core';
import { isLicError, LicError, plain } from '@lic/interfaces';
import { Emails } from '../customers/emails.ts';
import { checkInput } from '../input/check-input.ts';
import { type Order, orderInvalid } from '../input/order.ts';
import { Editions } from '../issuing/editions.ts';
import type { LicenseEntry } from '../journal/entries.ts';
import type { IssueOptions, Office } from '../office/office.ts';
import { shopPrefix } from '../sales/sale.ts';
import { Sales } from '../sales/sales.ts';
import { reachedNow } from '../store/clocks.ts';
import { doubtsAbout, whyNotIgnored } from './renewal-doubts.ts';
import { digestOfWaiting, ShopFiles, type WaitingOrder } from './shop-files.ts';
import {
  entryOf,
  isLate,
  officeOrder,
  type ShopAnswer,
  type ShopOrder,
  saleIsMissing,
  shopAuthor,
  shopOrderSchema,
} from './shop-order.ts';
import { type PeriodContext, type PeriodPlan, planPeriod, undecidedReductions } from './shop-periods.ts';

/**
 * The function with which a {@link Shop} records an order, as {@link Office.issue} does.
 *
 * It must supply a signer for customers who have servers.
 */
export type IssueOrder = (order: Order, options: Decider & { readonly confirmed: boolean }) => Promise<unknown>;

/** Who decides an order: the shop, or the clerk who accepts it. */
type Decider = Pick<IssueOptions, 'by' | 'review'>;

type Outcome = ShopAnswer & { readonly reasons?: string[] };

/** Why an order would wait, which of these reasons a clerk has accepted, and whether its customer is new. */
interface Terms {
  readonly reasons: string[];
  readonly accepted: readonly string[];
  readonly decider: Decider;
  readonly isNew: boolean;
}

/** The error codes after which an order waits, because it may succeed after another order or with a clerk's help. */
const obstacles = ['ORDER_INVALID', 'UNKNOWN_CUSTOMER', 'OFFICE_FORKED', 'NEEDS_CLERK', 'NO_COMMON_VENDOR_KEY'];

/**
 * Takes a web shop's orders, which may arrive twice or out of order.
 *
 * An order that can't be recorded waits for the order that it builds on, or for a clerk.
 */
export class Shop {
  readonly #office: Office;
  readonly #issue: IssueOrder;
  readonly #files: ShopFiles;
  readonly #emails: Emails;

  /**
   * Gives access to an office's shop orders. The default `issue` has no signer, so pass your own to record orders for
   * customers who have servers.
   */
  constructor(office: Office, issue: IssueOrder = (order, options) => office.issue(order, options)) {
    this.#office = office;
    this.#issue = issue;
    this.#files = new ShopFiles(office.store);
    this.#emails = new Emails(office.store);
  }

  /**
   * Generates the shop's token, which replaces the last one at once. The office keeps only its hash. With `mayReduce`,
   * reductions and refunds of a subscription's periods need no clerk.
   */
  async newToken({ mayReduce = false }: { readonly mayReduce?: boolean | undefined } = {}): Promise<string> {
    const token = `lic-shop-${this.#office.store.randomHex(32)}`;
    await this.#files.setTokenHash(sha256Hex(token), { mayReduce });
    return token;
  }

  /** Tests whether this is the shop's token. Only hashes are compared, so timing reveals nothing about it. */
  async isToken(token: string): Promise<boolean> {
    return sha256Hex(token) === (await this.#files.tokenHash());
  }

  /**
   * Records an order, ignores it, or stores it for a clerk. The outcome is durable when the promise resolves.
   *
   * @throws `REQUEST_INVALID`, `REFERENCE_USED`, or `BUSY` if too many orders wait.
   */
  async post(posted: ShopOrder): Promise<ShopAnswer> {
    const checked = checkInput(shopOrderSchema, posted, { code: 'REQUEST_INVALID', subject: 'The order' });
    // Git has the waiting orders, so the address is kept apart from the start.
    const { email, ...order }: ShopOrder & { readonly email?: string | undefined } = checked;
    const { store } = this.#office;
    // The reasons may describe a customer whom the shop does not know.
    const { reasons: _reasons, ...answer } = await store.exclusively(async () => {
      const stored = await this.#stored(order);
      if (stored === undefined) await this.#checkProducts(order);
      else if (!isDeepStrictEqual(stored.order, JSON.parse(JSON.stringify(order))) && !(await this.#isPaid(order)))
        throw new LicError('REFERENCE_USED', `A different order with the reference "${order.reference}" is waiting.`);
      const outcome = await this.#process({
        at: new Date(store.runtime.now()).toISOString(),
        reasons: [],
        ...stored,
        order,
      });
      if (outcome.state !== 'ignored')
        await this.#emails.offer(order.customer, email, outcome.state === 'waiting' ? order.reference : undefined);
      return outcome;
    }, order.customer);
    // A period is recorded although its reduction waits, and a refund may find its reversal waiting.
    if (answer.state === 'recorded' || order.type === 'subscription' || order.type === 'refund')
      await this.#retryWaiting(order.customer);
    return answer;
  }

  /** Lists the waiting orders of one customer or of all, oldest first. With `onDamaged`, it skips damaged ones. */
  waiting(customer?: string, onDamaged?: (error: LicError) => void): Promise<WaitingOrder[]> {
    return this.#files.waiting(customer, onDamaged);
  }

  /** Counts the waiting orders without reading them. */
  countWaiting(): Promise<number> {
    return this.#files.count();
  }

  /**
   * Records a waiting order despite the warnings that {@link waiting} lists for it.
   *
   * @throws `ORDER_INVALID` if no such order waits, if it has other warnings now, or if it can't be recorded.
   * `OFFICE_CHANGED` if `shown` is given, and is not the digest that the staff's call `orders` has for it now.
   */
  async accept(
    customer: string,
    reference: string,
    { shown, ...decider }: Decider & { readonly shown?: string | undefined } = {},
  ): Promise<ShopAnswer> {
    const [waiting, { reasons, ...answer }] = await this.#office.store.exclusively(async () => {
      const named = await this.#named(customer, reference);
      if (shown !== undefined && shown !== digestOfWaiting(named))
        throw new LicError('OFFICE_CHANGED', "The order's reasons have changed since they were shown. It still waits.");
      return [named, await this.#process(named, named.reasons, decider)] as const;
    }, customer);
    if (reasons !== undefined) {
      const why = isDeepStrictEqual(reasons, waiting.reasons) ? "it can't be recorded" : 'its reasons have changed';
      throw orderInvalid(`The order still waits, because ${why}:${reasons.map((one) => `\n  ${one}`).join('')}`);
    }
    await this.#retryWaiting(customer);
    return answer;
  }

  /** Ignores a waiting order, also if the shop repeats it. Throws `ORDER_INVALID` if no such order waits. */
  async dismiss(customer: string, reference: string): Promise<ShopAnswer> {
    await this.#office.store.exclusively(async () => {
      const waiting = await this.#named(customer, reference);
      await this.#emails.settle(waiting.order, { isRecorded: false });
      await this.#files.dismiss(waiting);
    }, customer);
    return { state: 'ignored' };
  }

  async #stored({ customer, reference }: Pick<ShopOrder, 'customer' | 'reference'>) {
    return (await this.#files.waiting(customer)).find(({ order }) => order.reference === reference);
  }

  async #named(customer: string, reference: string): Promise<WaitingOrder> {
    const waiting = await this.#stored({ customer, reference });
    if (waiting !== undefined) return waiting;
    throw orderInvalid(plain(`No order "${reference}" of ${customer} waits. lic office orders lists those that do.`));
  }

  async #filesOf(customer: string): Promise<readonly LicenseEntry[]> {
    return (await this.#office.store.journal({ customers: [customer] })).customers.get(customer)?.licenses ?? [];
  }

  /** Whether the journal has this period. It then tells a repeat better than the file of a waiting reduction does. */
  async #isPaid({ type, customer, reference }: ShopOrder): Promise<boolean> {
    return type === 'subscription' && entryOf(reference, await this.#filesOf(customer)) !== undefined;
  }

  async #checkProducts(order: ShopOrder): Promise<void> {
    if (order.type === 'refund') return;
    const sold = (await this.#filesOf(order.customer)).flatMap(({ holdings }) => holdings.map((one) => one.product));
    const known = new Set([...Object.keys((await this.#office.catalog()).products), ...sold]);
    const unknown = Object.keys(order.products ?? {}).find((name) => !known.has(name));
    if (unknown !== undefined) throw new LicError('REQUEST_INVALID', `The catalog has no product ${unknown}.`);
  }

  /** Retries a customer's waiting orders, since one may have arrived before the order that it builds on. */
  async #retryWaiting(customer: string): Promise<void> {
    if ((await this.#undecided(customer)).length === 0) return;
    const hasRecorded = await this.#office.store.exclusively(async () => {
      const { length } = await this.#filesOf(customer);
      for (const waiting of await this.#undecided(customer)) await this.#process(waiting);
      return (await this.#filesOf(customer)).length > length;
    }, customer);
    if (hasRecorded) await this.#retryWaiting(customer);
  }

  /** The waiting orders, and the recorded periods that a later arrival has turned into reductions. */
  async #undecided(customer: string): Promise<WaitingOrder[]> {
    const waiting = await this.#files.waiting(customer);
    const at = new Date(this.#office.store.runtime.now()).toISOString();
    const reductions = undecidedReductions(await this.#subscriptionOf(customer))
      .filter(({ reference }) => !waiting.some(({ order }) => order.reference === reference))
      .map((order) => ({ at, order, reasons: [] }));
    return [...waiting, ...reductions];
  }

  async #subscriptionOf(customer: string): Promise<Omit<PeriodContext, 'waiting' | 'mayReduce' | 'isDismissed'>> {
    const { store } = this.#office;
    const [journal, catalog] = [await store.journal({ customers: [customer] }), await this.#office.catalog()];
    const files = journal.customers.get(customer)?.licenses ?? [];
    return { files, catalog, editions: new Editions(catalog, journal), today: (await reachedNow(store)).slice(0, 10) };
  }

  async #planPeriod(order: ShopOrder): Promise<PeriodPlan | undefined> {
    if (order.type !== 'subscription' && order.type !== 'refund') return undefined;
    return planPeriod(order, {
      ...(await this.#subscriptionOf(order.customer)),
      waiting: (await this.#files.waiting(order.customer)).map((one) => one.order),
      mayReduce: await this.#files.mayReduce(),
      isDismissed: await this.#files.isDismissed(order),
    });
  }

  /** Records what a subscription's event needs, and then plans it again, since a period's reduction may remain. */
  async #attemptPeriod(order: ShopOrder, plan: PeriodPlan, terms: Omit<Terms, 'reasons' | 'isNew'>): Promise<Outcome> {
    const { isIgnored = false, hasKey = false, order: ordered, updating } = plan;
    if (isIgnored) return { state: 'ignored' };
    const key = hasKey && { key: await new Sales(this.#office).key(order.customer, { by: terms.decider.by }) };
    if (ordered === undefined) return { state: 'recorded', ...key };
    const isNew = (await this.#filesOf(order.customer)).length === 0;
    const outcome = await this.#decide({ ...terms, reasons: [...plan.reasons], isNew }, async (options) => {
      if (ordered.sale === true) await new Sales(this.#office).sell(ordered, options);
      else if (!(await this.#hasUpdated(updating, options))) await this.#issue(ordered, options);
      return { state: 'recorded' };
    });
    if (outcome.state !== 'recorded') return { ...outcome, ...key };
    const rest = await this.#planPeriod(order);
    if (rest?.order?.reference === ordered.reference) throw orderInvalid('The order was issued, but is not recorded.');
    return rest === undefined ? outcome : this.#attemptPeriod(order, rest, terms);
  }

  /** Records a period with today's editions, unless those need a confirmation or are refused. */
  async #hasUpdated(updating: Order | undefined, options: Decider): Promise<boolean> {
    if (updating === undefined) return false;
    try {
      await this.#issue(updating, { ...options, confirmed: false });
      return true;
    } catch (error) {
      if (isLicError(error, 'NOT_CONFIRMED') || isLicError(error, 'ORDER_INVALID')) return false;
      throw error;
    }
  }

  /** Tries an order, and brings its file up to date. An order without reasons has no file yet. Needs the lock. */
  async #process(
    waiting: WaitingOrder,
    accepted: readonly string[] = [],
    decider: Decider = { by: shopAuthor },
  ): Promise<Outcome> {
    const outcome = await this.#attempt(waiting.order, accepted, decider);
    const { reasons } = outcome;
    if (reasons === undefined && waiting.reasons.length > 0)
      await this.#emails.settle(waiting.order, { isRecorded: outcome.state === 'recorded' });
    if (reasons === undefined) await this.#files.remove(waiting.order);
    else if (waiting.reasons.length === 0) await this.#files.add({ ...waiting, reasons });
    else if (!isDeepStrictEqual(reasons, waiting.reasons)) await this.#files.save({ ...waiting, reasons });
    return outcome;
  }

  async #attempt(order: ShopOrder, accepted: readonly string[], decider: Decider): Promise<Outcome> {
    const plan = await this.#planPeriod(order);
    if (plan !== undefined) return this.#attemptPeriod(order, plan, { accepted, decider });
    const files = await this.#filesOf(order.customer);
    const today = (await reachedNow(this.#office.store)).slice(0, 10);
    if (await this.#files.isDismissed(order)) return { state: 'ignored' };
    if (isLate(order, files, today)) {
      const reason = whyNotIgnored(order, files, today);
      return reason === undefined ? { state: 'ignored' } : { state: 'waiting', reasons: [reason] };
    }
    if (files.length === 0 && order.type !== 'sale') return { state: 'waiting', reasons: [saleIsMissing] };
    const reasons = shopWarnings(order, files);
    reasons.push(...doubtsAbout(order, files));
    const terms = { reasons, accepted, decider, isNew: files.length === 0 };
    return this.#decide(terms, (options) => this.#record(order, files, options));
  }

  /** Records an order, unless it has reasons or warnings that are not accepted, or meets an obstacle. */
  async #decide(
    { reasons, accepted, decider, isNew }: Terms,
    record: (options: Parameters<IssueOrder>[1]) => Promise<ShopAnswer>,
  ): Promise<Outcome> {
    const areAccepted = (): boolean => reasons.every((one) => accepted.includes(one));
    if (!areAccepted()) return { state: 'waiting', reasons };
    try {
      return await record({ ...decider, confirmed: false });
    } catch (error) {
      if (isLicError(error, 'NOT_CONFIRMED')) {
        reasons.push(...(error.details['warnings'] as readonly string[]));
        if (!areAccepted()) return { state: 'waiting', reasons };
        return record({ ...decider, confirmed: true });
      }
      // A clerk's mistake, such as a missing key, must not replace the order's reasons.
      if (accepted.length > 0 || !isLicError(error) || !obstacles.includes(error.code)) throw error;
      if (isNew) throw new LicError('REQUEST_INVALID', error.message);
      return { state: 'waiting', reasons: [...reasons, error.message] };
    }
  }

  async #record(
    order: ShopOrder,
    files: readonly LicenseEntry[],
    options: Parameters<IssueOrder>[1],
  ): Promise<ShopAnswer> {
    const ordered = officeOrder(order, files);
    if (order.type === 'sale')
      return { state: 'recorded', key: (await new Sales(this.#office).sell(ordered, options)).key };
    await this.#issue(ordered, options);
    return { state: 'recorded' };
  }
}

/** The risks that an order has only because it comes from a shop. */
function shopWarnings({ type, customer, reference }: ShopOrder, files: readonly LicenseEntry[]): string[] {
  if (files.length === 0 || entryOf(reference, files) !== undefined) return [];
  if (type === 'sale' && files[0]?.reference?.startsWith(shopPrefix) !== true)
    return [`A clerk has recorded the customer ${customer}, whose key the shop would get.`];
  if (files.at(-1)?.holdings.length === 0)
    return ['The sale is cancelled, and this order may be older than its refund.'];
  return [];
}

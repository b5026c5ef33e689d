import { ed25519Scheme } from '@lic/core';
import { isLicError } from '@lic/interfaces';
import { expect, vi } from 'vitest';
import { send } from '../samples.ts';
import type { Names, StripeEvent } from './billing.ts';
import { Dice } from './dice.ts';
import { dateOfDay, type Granted, grantedBy, signedBy } from './granted.ts';
import { type Account, type Bill, dayOf, daySeconds, paidByAllOn } from './paid-days.ts';
import { type ServedShop, serveShop } from './served-shop.ts';
import { Subscriber } from './subscriber.ts';

/** One attempt of Stripe to deliver an event. */
interface Delivery {
  readonly event: StripeEvent;
  readonly at: number;
}

const hourSeconds = 3600;
const pausesSeconds = [1, 300, 1800, 5 * hourSeconds, ...[1, 2, 9, 31, 70].map((days) => days * daySeconds)];
/** Stripe gives an event up after this long. */
const retrySeconds = 3 * daySeconds;

/**
 * Plays one subscriber's life through the webhook and the office's service. Stripe's events come late, shuffled and
 * repeated. The subscriber may leave and come back, and its buyer may resell to another firm. Whenever all events have
 * arrived, each firm must be one customer, and have what it has paid for. Returns what has happened.
 */
export async function playLife(seed: number): Promise<Pick<Life, 'seen' | 'story'>> {
  const dice = new Dice(seed);
  const subscriber = new Subscriber(dice);
  const mayReduce = dice.oneIn(2);
  vi.setSystemTime(subscriber.billing.now * 1000);
  await using served = await serveShop({ mayReduce });
  const life = new Life({ dice, subscriber, served, mayReduce });
  try {
    await life.play();
    return life;
  } catch (cause) {
    throw new Error(`The life of seed ${seed} went wrong:\n${life.story.join('\n')}`, { cause });
  } finally {
    vi.useRealTimers();
  }
}

interface Cast {
  readonly dice: Dice;
  readonly subscriber: Subscriber;
  readonly served: ServedShop;
  readonly mayReduce: boolean;
}

class Life {
  readonly seen = new Set<string>();
  readonly story: string[] = [];
  readonly #cast: Cast;
  readonly #delaysSeconds: readonly number[];
  readonly #wantsServers: boolean;
  #hasServers = false;
  #deliveries: Delivery[] = [];
  /** The events that the webhook has not answered with 200 yet. */
  readonly #untaken = new Set<StripeEvent>();
  /** All subscriptions of the buyer, the oldest first. */
  readonly #subscribers: Subscriber[];
  /** The subscriptions whose events don't tell whose they are, so that the office may ask a clerk. */
  readonly #doubtful = new Set<string>();

  constructor(cast: Cast) {
    const { dice, subscriber, mayReduce } = cast;
    this.#cast = cast;
    this.#subscribers = [subscriber];
    this.#delaysSeconds = dice.pick([[0], [0, 2, 600, 2 * hourSeconds], [0, 600, 20 * hourSeconds, 40 * hourSeconds]]);
    this.#wantsServers = !subscriber.isOnDesktops && dice.oneIn(2);
    this.#note(mayReduce ? 'the token may reduce' : 'a clerk decides');
  }

  async play(): Promise<void> {
    const { dice, subscriber } = this.#cast;
    const { billing } = subscriber;
    if (subscriber.isFromOldShop) await this.#beginInOldShop();
    for (let steps = 2 + dice.below(7); steps > 0; steps--) {
      await this.#passTime(billing.now + dice.pick(pausesSeconds));
      this.#note(subscriber.act());
    }
    if (dice.oneIn(2)) await this.#playSequels();
    await this.#settle();
    if (this.#subscribers.length === 1 && dice.oneIn(2)) await this.#tryUnevenItem();
  }

  /** Lets all events arrive, and checks the result. */
  async #settle(): Promise<void> {
    const { billing } = this.#cast.subscriber;
    await this.#passTime(billing.now);
    // A renewal or a late payment may come meanwhile.
    while (this.#deliveries.length > 0) await this.#passTime(billing.now + hourSeconds);
    await this.#check();
  }

  /** Plays the buyer's further subscriptions. The old ones still get late payments and refunds meanwhile. */
  async #playSequels(): Promise<void> {
    const { dice, subscriber: first } = this.#cast;
    await this.#settle();
    const hasTwin = dice.oneIn(3) && (await this.#resell()) === 'twin';
    let latest = first;
    for (let returns = dice.pick([1, 1, 2]); returns > 0; returns--) {
      // A second return may overtake the first, which then looks like a subscription beside it.
      if (latest !== first && (this.#untaken.size > 0 || latest.billing.events.length > 0))
        this.#doubtful.add(latest.names.subscription);
      await this.#leave(latest);
      await this.#passTime(first.billing.now + dice.pick([0, 0, ...pausesSeconds]));
      const hasNewAddress = dice.oneIn(4);
      latest = this.#subscribe(hasNewAddress ? { email: 'new@example.com' } : {}, first.customer);
      if (hasNewAddress || hasTwin) this.#doubtful.add(latest.names.subscription);
      this.#note(hasNewAddress ? 'comes back with another address' : 'comes back', latest);
      for (let steps = dice.below(4); steps > 0; steps--) {
        await this.#passTime(first.billing.now + dice.pick(pausesSeconds));
        const actor = dice.pick(this.#subscribers);
        this.#note(actor.act(), actor);
      }
    }
  }

  /** The buyer subscribes for another firm. The invoices of a `twin` have the first firm's name and address. */
  async #resell(): Promise<'twin' | 'distinct'> {
    const { dice, subscriber: first } = this.#cast;
    // After the first firm has left, a twin would be its return by definition.
    const isTwin = !first.billing.isEnded && dice.oneIn(2);
    const other = this.#subscribe(isTwin ? {} : dice.pick([{ licensee: 'Other Ltd' }, { email: 'other@example.com' }]));
    this.#doubtful.add(other.customer);
    this.#note(isTwin ? 'resells under the same name' : 'resells', other);
    await this.#settle();
    if (dice.oneIn(2)) await this.#leave(other);
    return isTwin ? 'twin' : 'distinct';
  }

  #subscribe(differences: Partial<Names>, customer?: string): Subscriber {
    const { dice, subscriber: first } = this.#cast;
    const subscription = `sub_${this.#subscribers.length + 1}`;
    const next = new Subscriber(dice, {
      names: { ...first.names, ...differences, subscription },
      customer: customer ?? subscription,
      start: first.billing.now,
      isOnDesktops: first.isOnDesktops,
    });
    this.#subscribers.push(next);
    return next;
  }

  async #leave(subscriber: Subscriber): Promise<void> {
    const { billing } = subscriber;
    if (!billing.isEnded && billing.months === 1 && this.#cast.dice.oneIn(2)) {
      billing.isCardDeclined = true;
      await this.#passTime(billing.periodEnd + 14 * daySeconds);
      if (!billing.isEnded) billing.cancel();
      this.#note('is cancelled after failed payments', subscriber);
    }
    while (!billing.isEnded) {
      this.#note(subscriber.leave(), subscriber);
      if (!billing.isEnded) await this.#passTime(billing.now + 4 * daySeconds);
    }
  }

  /** Posts the first invoices as the webhook of 0.6.0 did. Stripe repeats the last of them to today's. */
  async #beginInOldShop(): Promise<void> {
    const { dice, subscriber, served } = this.#cast;
    const { billing } = subscriber;
    if (dice.oneIn(2)) billing.next();
    const paid = billing.bills.filter(({ isPaid }) => isPaid);
    vi.setSystemTime(billing.now * 1000);
    for (const bill of paid) {
      await served.clerk.post(oldOrderOf(bill, subscriber.isOnDesktops));
      served.shop.links.set(bill.id, 'sub_1');
      served.shop.links.set(`pi_${bill.id}`, bill.id);
    }
    billing.events.splice(
      0,
      billing.events.findLastIndex(({ type }) => type === 'invoice.paid'),
    );
    for (const [index, event] of billing.events.entries()) billing.events[index] = { ...event, created: billing.now };
    this.#note('begins in the old shop');
    // A period without `at` counts from its first day, so an end can't cut it before that.
    await this.#passTime(billing.now + daySeconds);
  }

  /** Lets renewals, payments and deliveries happen in the order of their times. */
  async #passTime(until: number): Promise<void> {
    const billings = this.#subscribers.map(({ billing }) => billing);
    for (;;) {
      for (const event of billings.flatMap(({ events }) => events.splice(0))) this.#schedule(event);
      const billing = billings.reduce((next, other) => (other.nextAt < next.nextAt ? other : next));
      const [delivery] = this.#deliveries;
      if (delivery !== undefined && delivery.at <= until && delivery.at < billing.nextAt) {
        this.#deliveries.shift();
        await this.#deliver(delivery);
      } else if (billing.nextAt <= until) billing.next();
      else break;
    }
    for (const billing of billings) billing.now = until;
    vi.setSystemTime(until * 1000);
  }

  #schedule(event: StripeEvent): void {
    const { dice } = this.#cast;
    this.#untaken.add(event);
    for (let copies = dice.pick([1, 1, 2]); copies > 0; copies--)
      this.#enqueue({ event, at: event.created + dice.pick(this.#delaysSeconds) });
  }

  /** Deliveries with the same time come in any sequence. */
  #enqueue(delivery: Delivery): void {
    const earlier = this.#deliveries.filter(({ at }) => at < delivery.at).length;
    const tied = this.#deliveries.filter(({ at }) => at === delivery.at).length;
    this.#deliveries = this.#deliveries.toSpliced(earlier + this.#cast.dice.below(tied + 1), 0, delivery);
  }

  async #deliver({ event, at }: Delivery): Promise<void> {
    const { dice, served, mayReduce } = this.#cast;
    vi.setSystemTime(at * 1000);
    const before = mayReduce ? undefined : await grantedBy(served.office);
    const mailsBefore = served.mails.length;
    const { status, text } = await send(event.type, event.object, served.shop, event.created);
    this.story.push(`  ${new Date().toISOString()} ${event.subscription} ${event.type}: ${status} ${text}`);
    const isReturn = this.#customerOf(event.subscription) !== event.subscription;
    if (isReturn) expect(served.mails.slice(mailsBefore), 'the mails of a return').toEqual([]);
    for (const mail of served.mails.slice(mailsBefore))
      expect(mail).toContain(await served.sales.key(event.subscription));
    if (status !== 200) {
      expect(text).toMatch(/has not arrived yet|does not fit the other items/);
      expect(at).toBeLessThan(event.created + retrySeconds);
      this.seen.add('an event is repeated until it fits');
      this.#enqueue({ event, at: at + 4 * hourSeconds });
      return;
    }
    const isNews = this.#untaken.delete(event);
    // A period that comes back after a chargeback brings the reduction with it that a clerk had accepted.
    if (before !== undefined && !text.startsWith('The reversal')) await this.#checkNothingIsLost(before);
    if (isNews && this.#untaken.size === 0 && !dice.oneIn(3)) await this.#check();
    else if (!mayReduce && dice.oneIn(4)) await this.#acceptOne();
  }

  async #checkNothingIsLost(before: (day: number) => Granted): Promise<void> {
    const after = await grantedBy(this.#cast.served.office);
    const losing = this.#daysAhead().find((day) => {
      const old = before(day);
      const next = after(day);
      const hasLostSeats = next.studio < old.studio || next.compare + next.studio < old.compare + old.studio;
      return hasLostSeats || next.desktops < old.desktops;
    });
    expect(losing && dateOfDay(losing), 'the first day with a loss that no clerk has accepted').toBeUndefined();
  }

  /** Tries to accept a random waiting order, as a clerk would. Returns whether any waits. */
  async #acceptOne(): Promise<boolean> {
    const { dice, served } = this.#cast;
    const waiting = await served.clerk.waiting();
    if (waiting.length === 0) return false;
    const { order, causes = [] } = dice.pick(waiting);
    // A clerk asks the buyer whose subscription it is.
    const as = causes.some(({ code }) => code === 'mayBeReturn') ? this.#customerOf(order.customer) : undefined;
    const { state } = await served.clerk.accept(order.customer, order.reference, { as }).catch((error: unknown) => {
      if (!isLicError(error, 'ORDER_INVALID')) throw error;
      return { state: 'still waiting' };
    });
    this.story.push(`  a clerk accepts ${order.reference} (${causes.map(({ code }) => code).join()}): ${state}`);
    this.seen.add(`a clerk accepts: ${order.type}`);
    return true;
  }

  /** Compares each day from today on with the model, once a clerk has accepted all that waits. */
  async #check(): Promise<void> {
    const { subscriber, served, mayReduce } = this.#cast;
    await this.#decideDoubts();
    if (mayReduce || !this.#subscribers.some(({ hasReduced }) => hasReduced)) {
      await this.#acceptSharedDesktops();
      expect(await served.clerk.waiting()).toEqual([]);
    }
    for (let attempts = 0; await this.#acceptOne(); attempts++) expect(attempts).toBeLessThan(50);
    const firms = [...new Set(this.#subscribers.map(({ customer }) => customer))];
    expect((await served.office.customers()).map(({ customer }) => customer).sort()).toEqual(firms);
    for (const firm of firms) this.#compare(await grantedBy(served.office, firm), this.#accountsOf(firm));
    const keys = await Promise.all(firms.map((firm) => served.sales.key(firm)));
    expect(served.mails.filter((mail) => !keys.some((key) => mail.endsWith(key)))).toEqual([]);
    if (!subscriber.isFromOldShop) expect(served.mails).not.toEqual([]);

    const accounts = this.#accountsOf(subscriber.customer);
    const isRunning = paidByAllOn(dayOf(Date.now() / 1000), accounts).size > 0;
    if (this.#wantsServers && !this.#hasServers && isRunning) await this.#setUpServer();
    if (this.#hasServers) this.#compare(await signedBy(served.office), accounts);
  }

  /** Says whose each undecided subscription is. A plain return must not be among them. */
  async #decideDoubts(): Promise<void> {
    const { clerk } = this.#cast.served;
    for (const { names, customer } of this.#subscribers.slice(1)) {
      const { subscription } = names;
      const waiting = await clerk.waiting(subscription);
      const doubt = waiting.find(({ causes }) => causes?.some(({ code }) => code === 'mayBeReturn'));
      if (doubt === undefined) continue;
      expect([...this.#doubtful], 'the subscriptions that may need a clerk').toContain(subscription);
      await clerk.accept(subscription, doubt.order.reference, { as: customer });
      this.#note(customer === subscription ? 'a clerk makes a new customer' : 'a clerk continues the customer');
    }
  }

  /** No token lets a return's desktops get the products that an earlier subscription has still paid for. */
  async #acceptSharedDesktops(): Promise<void> {
    const { served, subscriber } = this.#cast;
    if (!subscriber.isOnDesktops || this.#subscribers.length === 1) return;
    for (;;) {
      const waiting = await served.clerk.waiting(subscriber.customer);
      const shared = waiting.find(({ causes }) => causes?.some(({ code }) => code === 'subscriptionsShareDesktops'));
      if (shared === undefined) return;
      await served.clerk.accept(subscriber.customer, shared.order.reference);
      this.#note('a clerk lets two subscriptions share desktops');
    }
  }

  #customerOf(subscription: string): string | undefined {
    return this.#subscribers.find(({ names }) => names.subscription === subscription)?.customer;
  }

  #accountsOf(firm: string): Account[] {
    return this.#subscribers.filter(({ customer }) => customer === firm).map(({ billing }) => billing);
  }

  #compare(grantedOn: (day: number) => Granted, accounts: readonly Account[]): void {
    const { isOnDesktops } = this.#cast.subscriber;
    for (const day of this.#daysAhead()) {
      const paid = paidByAllOn(day, accounts);
      const quantityOf = (product: string): number => Math.min(paid.get(product) ?? 0, isOnDesktops ? 1 : Infinity);
      const desktops = isOnDesktops ? Math.max(0, ...paid.values()) : 0;
      const expected = { compare: quantityOf('compare'), studio: quantityOf('studio'), desktops };
      const granted = grantedOn(day);
      // Most of the search's time would go into `expect`.
      if (JSON.stringify(granted) !== JSON.stringify(expected)) expect(granted, dateOfDay(day)).toEqual(expected);
    }
  }

  #daysAhead(): number[] {
    const today = dayOf(Date.now() / 1000);
    const bills = this.#subscribers.flatMap(({ billing }) => billing.bills);
    const last = Math.max(today, ...bills.map(({ end }) => dayOf(end))) + 2;
    return Array.from({ length: last - today + 1 }, (_, offset) => today + offset);
  }

  async #setUpServer(): Promise<void> {
    const { office, signer } = this.#cast.served;
    const { publicKey: key } = await ed25519Scheme.generate();
    const servers = [{ address: 'tls://lic.example.com:7411', key, hostId: `host:m${'1'.repeat(16)}` }];
    await office.issue({ customer: 'sub_1', requests: [{ licRequest: 1, servers }] }, { signer, confirmed: true });
    this.#hasServers = true;
    this.#note('sets up a server');
  }

  /** The webhook must refuse the item and say why, and no clerk can make it change what the customer has. */
  async #tryUnevenItem(): Promise<void> {
    const { subscriber, served } = this.#cast;
    const { billing } = subscriber;
    const account = { bills: [...billing.bills], refundedFrom: billing.refundedFrom };
    if (!subscriber.buyUnevenItem()) return;
    this.#note('buys an item for other desktops');
    for (const { type, object } of billing.events.filter((event) => event.type === 'invoice.paid'))
      expect(await send(type, object, served.shop)).toEqual({
        status: 503,
        text: expect.stringContaining('desktops that all get the same products'),
      });
    expect(await this.#acceptOne()).toBe(true);
    this.#compare(await grantedBy(served.office), [account]);
  }

  #note(what: string, { billing, names } = this.#cast.subscriber): void {
    const { now, items } = billing;
    const had = items.map(({ id, product, quantity }) => `${id} ${product} × ${quantity}`).join(', ');
    this.seen.add(what);
    this.story.push(`${new Date(now * 1000).toISOString()} ${names.subscription} ${what}: ${had}`);
  }
}

/** The order that the webhook of 0.6.0 made from a purchase or a renewal. */
function oldOrderOf({ id, charged, start, end, isRenewal }: Bill, isOnDesktops: boolean) {
  return {
    type: 'subscription',
    customer: 'sub_1',
    reference: id,
    products: Object.fromEntries(charged.map(({ product, quantity }) => [product, isOnDesktops ? 1 : quantity])),
    machines: isOnDesktops ? Math.max(...charged.map(({ quantity }) => quantity)) : undefined,
    from: dateOfDay(dayOf(isRenewal ? start + daySeconds - 1 : start)),
    until: dateOfDay(dayOf(end - 1)),
    licensee: 'Example Ltd',
    email: 'buyer@example.com',
  } as const;
}

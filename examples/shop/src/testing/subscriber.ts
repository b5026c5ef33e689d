import { Billing, type Names } from './billing.ts';
import type { Dice } from './dice.ts';
import { type Bill, daySeconds, type Subscribed } from './paid-days.ts';

/** Something that a subscriber or the vendor's support does. */
interface Act {
  readonly name: string;
  readonly isPossible: boolean;
  /** Whether the act can take something away, so that a clerk may be needed. */
  readonly mayReduce?: true;
  run(): void;
}

const otherProduct = { compare: 'studio', studio: 'compare' } as const;
const firstStart = Date.parse('2031-01-01') / 1000;

const firstNames: Names = { subscription: 'sub_1', licensee: 'Example Ltd', email: 'buyer@example.com' };

/** How a further subscription of the same buyer begins. */
interface Sequel {
  readonly names: Names;
  readonly customer: string;
  readonly start: number;
  readonly isOnDesktops: boolean;
}

/** A subscriber with random wishes, whose bills one license key can express. */
export class Subscriber {
  readonly billing: Billing;
  readonly names: Names;
  /** The first subscription of the same firm, after which the office must name the customer. */
  readonly customer: string;
  readonly isOnDesktops: boolean;
  /** Whether the first invoices have gone through the webhook of 0.6.0, which names no items. */
  readonly isFromOldShop: boolean;
  /** Whether every invoice is paid at once, and stays paid. */
  readonly isReliable: boolean;
  /** Whether any act so far may have taken something away. */
  hasReduced = false;
  readonly #dice: Dice;
  readonly #mayHaveItems: boolean;
  #itemCount = 0;
  /** The bills whose money has been dealt with in some way. */
  readonly #touched = new Set<Bill>();
  readonly #chargedBack: Bill[] = [];
  #goodwillAt = -Infinity;

  constructor(dice: Dice, sequel?: Sequel) {
    this.names = sequel?.names ?? firstNames;
    this.customer = sequel?.customer ?? firstNames.subscription;
    this.#dice = dice;
    this.isOnDesktops = sequel?.isOnDesktops ?? dice.oneIn(2);
    this.isFromOldShop = sequel === undefined && dice.oneIn(5);
    this.#mayHaveItems = !dice.oneIn(this.isOnDesktops ? 2 : 4);
    // One unpaid change would leave two products on different numbers of desktops.
    this.isReliable = (this.isOnDesktops && this.#mayHaveItems) || dice.oneIn(4);
    const first = this.#newItem(dice.pick(['compare', 'studio'] as const), dice.pick([1, 2, 6, 20, 60]));
    const items = this.#mayHaveItems && dice.oneIn(2) ? [first, this.#itemBeside(first)] : [first];
    const day = dice.pick([0, 14, 27, 30, dice.below(365)]);
    this.billing = new Billing({
      names: this.names,
      start: sequel?.start ?? firstStart + day * daySeconds + dice.pick([0, daySeconds - 600, dice.below(daySeconds)]),
      months: dice.pick([1, 12] as const),
      items,
      counts: this.isOnDesktops ? 'desktop' : 'floating',
      delayOfPayment: () =>
        this.isReliable ? 0 : dice.pick([0, 0, 0, 3600, 4 * daySeconds, 40 * daySeconds, Infinity]),
    });
  }

  /** Does one of the things that are possible now, and returns its name. */
  act(): string {
    const possible = [...this.#changes(), ...this.#returns(), ...this.#cancellations()].filter((one) => one.isPossible);
    if (possible.length === 0) return 'does nothing';
    // Most lives would otherwise end with their first steps.
    const lasting = possible.filter(({ name }) => !name.startsWith('cancels'));
    return this.#run(this.#dice.pick(lasting.length === 0 || this.#dice.oneIn(2) ? possible : lasting));
  }

  #run(act: Act): string {
    act.run();
    this.hasReduced ||= act.mayReduce === true;
    return act.name;
  }

  /** Cancels in one of the ways that are possible now, and returns its name. */
  leave(): string {
    const possible = this.#cancellations().filter((one) => one.isPossible);
    if (possible.length === 0) return 'does nothing';
    return this.#run(this.#dice.pick(possible));
  }

  /** Buys another product for fewer or more desktops, which one key can't express. Returns whether that was possible. */
  buyUnevenItem(): boolean {
    const { items, isEnded, now, periodEnd } = this.billing;
    const [only, other] = items;
    const isRunning = !isEnded && periodEnd > now + 3 * daySeconds;
    if (!this.isOnDesktops || !this.isReliable || !isRunning || only === undefined || other !== undefined) return false;
    this.billing.change([only, this.#newItem(otherProduct[only.product], only.quantity + this.#dice.pick([1, 9]))]);
    return true;
  }

  #changes(): Act[] {
    const { billing } = this;
    const { items, isEnded } = billing;
    if (isEnded) return [];
    const chosen = this.#dice.pick(items);
    const others = items.filter((item) => item !== chosen);
    // All products of a key are on the same desktops.
    const resized = (quantity: number): Subscribed[] =>
      items.map((item) => (item === chosen || this.isOnDesktops ? { ...item, quantity } : item));
    const more = chosen.quantity + this.#dice.pick([1, 5, 54]);
    const fewer = 1 + this.#dice.below(Math.max(1, chosen.quantity - 1));
    const otherPlan = { ...chosen, product: otherProduct[chosen.product] };
    // A period of the old shop knows its items only by their products, so each product must stay with one item.
    const isOldItem = this.isFromOldShop && this.#itemCount === 1 && this.isReliable;
    const mayChangePlan = this.isFromOldShop
      ? isOldItem && !this.#mayHaveItems
      : !this.isOnDesktops || others.length === 0;
    const mayAdd = this.#mayHaveItems && (this.isFromOldShop ? this.#itemCount === 1 : items.length < 2);
    const hasHadOtherPlan = billing.bills.some(({ charged }) =>
      charged.some(({ product }) => product === otherPlan.product),
    );
    return [
      { name: 'buys more', isPossible: true, run: () => billing.change(resized(more)) },
      {
        name: 'buys more of two items in turn',
        isPossible: this.isOnDesktops && others.length > 0,
        run: () => {
          for (const item of items)
            billing.change(billing.items.map((one) => (one === item ? { ...one, quantity: more } : one)));
        },
      },
      { name: 'reduces', isPossible: chosen.quantity > 1, mayReduce: true, run: () => billing.change(resized(fewer)) },
      {
        name: 'changes the plan',
        isPossible: mayChangePlan,
        ...(otherPlan.product === 'compare' && { mayReduce: true }),
        run: () => billing.change([...others, otherPlan]),
      },
      {
        name: 'adds an item',
        isPossible: mayAdd,
        // If this invoice overtakes that of the changed plan, two items have one product, and their desktops add up.
        // The late invoice then takes desktops away, which no order may do without a clerk.
        ...(this.isOnDesktops && hasHadOtherPlan && { mayReduce: true }),
        run: () => billing.change([...items, this.#itemBeside(chosen)]),
      },
      { name: 'removes an item', isPossible: others.length > 0, mayReduce: true, run: () => billing.change(others) },
      {
        name: 'swaps an item',
        isPossible: this.#mayHaveItems && mayChangePlan,
        mayReduce: true,
        run: () => billing.change([...others, this.#newItem(this.#dice.pick([chosen, otherPlan]).product, fewer)]),
      },
      {
        name: billing.months === 12 ? 'changes from years to months' : 'changes from months to years',
        isPossible: true,
        mayReduce: true,
        run: () => billing.changeInterval(resized(this.#dice.pick([fewer, chosen.quantity, more]))),
      },
    ];
  }

  #returns(): Act[] {
    const { billing } = this;
    const untouched = billing.bills.filter((one) => one.isPaid && one.total > 1 && !this.#touched.has(one));
    if (this.isReliable || untouched.length === 0) return [];
    const bill = this.#dice.pick(untouched.slice(-3));
    const takeBack = (name: string, run: () => void): Act => ({
      name,
      isPossible: true,
      mayReduce: true,
      run: () => {
        this.#touched.add(bill);
        bill.isReturned = true;
        run();
      },
    });
    return [
      takeBack('gets a refund', () => billing.refund(bill, { isWhole: true })),
      takeBack('gets a whole credit note', () => billing.creditNote(bill, bill.total)),
      takeBack('wins a chargeback', () => {
        this.#chargedBack.push(bill);
        billing.closeDispute(bill, 'lost');
      }),
      {
        name: 'loses a chargeback',
        isPossible: true,
        run: () => {
          this.#touched.add(bill);
          billing.closeDispute(bill, 'won');
        },
      },
      {
        name: 'loses a chargeback on appeal',
        isPossible: this.#chargedBack.length > 0,
        run: () => {
          for (const disputed of this.#chargedBack.splice(0)) {
            disputed.isReturned = false;
            billing.closeDispute(disputed, 'won');
          }
        },
      },
      {
        name: 'gets goodwill',
        isPossible: !billing.isEnded,
        run: () => {
          this.#goodwillAt = billing.now;
          billing.refund(bill, { isWhole: false });
        },
      },
    ];
  }

  #cancellations(): Act[] {
    const { billing } = this;
    const { isEnded, now } = billing;
    // Money that goes back in the days before a cancellation is a refund of the unused time, and no goodwill.
    if (isEnded || now <= this.#goodwillAt + 3 * daySeconds) return [];
    const running = billing.bills.findLast(
      (one) => one.isPaid && one.total > 1 && one.end > now && !this.#touched.has(one),
    );
    const withMoney = (name: string, giveBack: (bill: Bill) => void): Act => ({
      name,
      isPossible: running !== undefined,
      mayReduce: true,
      run: () => {
        if (running === undefined) return;
        this.#touched.add(running);
        billing.refundedFrom = now;
        giveBack(running);
        billing.cancel();
      },
    });
    return [
      {
        name: 'cancels at the end of the period',
        isPossible: !billing.cancelsAtPeriodEnd,
        run: () => {
          billing.cancelsAtPeriodEnd = true;
        },
      },
      { name: 'cancels at once', isPossible: true, run: () => billing.cancel() },
      withMoney('cancels with a refund', (bill) => billing.refund(bill, { isWhole: false })),
      withMoney('cancels with a credit note', (bill) => billing.creditNote(bill, bill.total - 1)),
      {
        name: 'cancels with a credit',
        isPossible: true,
        mayReduce: true,
        run: () => {
          billing.change([]);
          billing.cancel();
        },
      },
    ];
  }

  /** A second item that one key can hold beside this one. */
  #itemBeside({ product, quantity }: Subscribed): Subscribed {
    if (this.isOnDesktops) return this.#newItem(otherProduct[product], quantity);
    const isSameProduct = !this.isFromOldShop && this.#dice.oneIn(3);
    return this.#newItem(isSameProduct ? product : otherProduct[product], this.#dice.pick([1, 3, 10]));
  }

  #newItem(product: Subscribed['product'], quantity: number): Subscribed {
    return { id: `si_${this.names.subscription}_${++this.#itemCount}`, product, quantity };
  }
}

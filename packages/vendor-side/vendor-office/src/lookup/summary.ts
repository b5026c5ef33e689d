import type { Cause } from '../causes/cause.ts';
import { type Customer, customerOf, dueDay } from '../customers/customer-list.ts';
import { type Day, dayAt, dayOf } from '../input/calendar.ts';
import { forkOf } from '../issuing/order-text.ts';
import { type SaleState, shopPrefix } from '../issuing/places/sale.ts';
import { headsOf, standingOrders } from '../journal/forks.ts';
import { isImported } from '../journal/imports.ts';
import type { CustomerHistory } from '../journal/journal.ts';
import { machinesOf } from '../journal/machines.ts';
import { type SubscriptionDays, subscriptionDays } from './subscribers.ts';

/** The weeks for which sales and activations are counted. */
export const weeksShown = 26;

/** What selects a customer for a list. It is small, since a process keeps one for each customer. */
export interface Summary {
  readonly customer: string;
  /** The name, the licensee's spellings and all {@link termsIn} the journal: folded, and each between line ends. */
  readonly text: string;
  /** The next day on which a period, its maintenance or an add-on ends. A shop renews its own periods, so they don't count. */
  readonly endDay: Day;
  readonly subscription: SubscriptionDays | undefined;
  /** The last day on which `endDay` is certain to be right. */
  readonly validThrough: Day;
  /** The days of recent sales to a new customer or of a new key, and those of recent activations. */
  readonly sales: readonly Day[];
  readonly activations: readonly Day[];
  readonly fork: Cause | undefined;
  /** When the sale was made, if new machines can activate with its key. */
  readonly soldAt: string | undefined;
}

const none: readonly Day[] = [];

/** The Latin letters that Unicode does not decompose, as people type them who lack the key. */
const plainLetters: Readonly<Record<string, string>> = {
  ß: 'ss',
  æ: 'ae',
  œ: 'oe',
  ø: 'o',
  đ: 'd',
  ð: 'd',
  ł: 'l',
  ı: 'i',
  þ: 'th',
};

/** The form in which texts are compared: in lower case, and without accents. */
export function folded(text: string): string {
  const bare = text
    .normalize('NFKD')
    .toLowerCase()
    .replace(/[\u0300-\u036f]/g, '');
  return bare.replace(/[ßæœøđðłıþ]/g, (letter) => plainLetters[letter] ?? letter).normalize('NFC');
}

/** The letters that German and the Nordic languages write as two where a keyboard or a form lacks them. */
const digraphs: Readonly<Record<string, string>> = { ä: 'ae', ö: 'oe', ü: 'ue', ø: 'oe', å: 'aa' };

/** A name, and its spelling with {@link digraphs} if that differs. */
function spellingsOf(name: string): string[] {
  const lower = name.normalize('NFC').toLowerCase();
  return [...new Set([lower, lower.replace(/[äöüøå]/g, (letter) => digraphs[letter] ?? letter)])];
}

/** What a sale's customer has, as the list of customers shows it. */
export function customerIn({ history, head, editions }: SaleState, today: Day): Customer {
  return customerOf(history, headsOf(history.licenses).at(-1) ?? head, { editions, today });
}

/** The machines, servers, licenses and references of a history, each with the name of its kind. */
export function termsIn(history: CustomerHistory): Map<string, string> {
  const terms = new Map<string, string>();
  const add = (kind: string, ...values: (string | undefined)[]): void => {
    for (const value of values) if (value !== undefined) terms.set(value, kind);
  };
  for (const { reference, servers, hostId, ids, period } of history.licenses) {
    if (period?.type === 'paid') add('subscription', period.subscription);
    add('reference', reference?.startsWith(shopPrefix) ? reference.slice(shopPrefix.length) : reference);
    for (const server of servers) add('server', server.name, server.address, server.key, server.hostId);
    add('machine', hostId);
    add('license', ...ids);
  }
  for (const { name, id, hostId, licenseId } of machinesOf(history)) {
    add('machine', name, id, hostId);
    add('license', licenseId);
  }
  return terms;
}

/** What the office's totals count of one customer. */
export type CountedDays = Pick<Summary, 'sales' | 'activations'>;

/** The days of all sales and activations in a history, also in an erased one. */
export function countedDaysOf(history: CustomerHistory): CountedDays {
  const { erasure } = history;
  if (erasure !== undefined)
    return {
      sales: erasure.sales.map((date) => dayOf(date)),
      activations: erasure.activations.map((date) => dayOf(date)),
    };
  const own = standingOrders(history.licenses).filter((order) => order.trialDays === undefined && !isImported(order));
  const daysOf = (...kinds: string[]): Day[] =>
    own.filter(({ reasons }) => reasons.some((one) => kinds.includes(one))).map(({ at }) => dayOf(at));
  return {
    sales: daysOf('first', 'sale'),
    activations: [...daysOf('activate'), ...machinesOf(history).map(({ sinceMs }) => dayAt(sinceMs))],
  };
}

/** Summarizes a customer's journal. Pure. */
export function summaryOf(sale: SaleState, today: Day): Summary {
  const { history, head, start } = sale;
  const shown = customerIn(sale, today);
  const { customer, licensee, until, addOnUntil } = shown;
  const due = dueDay(shown, today);
  const recent = (days: readonly Day[]): readonly Day[] => {
    const kept = days.filter((day) => day > today - 7 * weeksShown);
    // A filtered array has spare capacity, which its copy lacks.
    return kept.length === 0 ? none : kept.slice();
  };
  const standing = standingOrders(history.licenses).filter(({ trialDays }) => trialDays === undefined);
  const isActive = shown.state !== 'cancelled' && shown.state !== 'revoked';
  const subscription = isActive ? subscriptionDays(sale, standing) : undefined;
  const renewalDay = dayOf(until ?? undefined);
  const ends = [dayOf(addOnUntil), ...(renewalDay === subscription?.lastPaidDay ? [] : [renewalDay])];
  const { sales, activations } = countedDaysOf(history);
  return {
    customer,
    text: folded(['', customer, ...spellingsOf(licensee), ...termsIn(history).keys(), ''].join('\n')),
    endDay: due === Infinity ? Infinity : Math.min(...ends.filter((end) => end >= today)),
    subscription,
    validThrough: Math.max(due, today),
    sales: recent(sales),
    activations: recent(activations),
    fork: forkOf(history.licenses),
    soldAt: head.sale && start.at,
  };
}

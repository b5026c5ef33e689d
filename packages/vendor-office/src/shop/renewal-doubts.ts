import { quantitiesOf } from '../issuing/holdings/holding.ts';
import type { LicenseEntry } from '../journal/entries.ts';
import { standingOrders } from '../journal/forks.ts';
import { entryOf, type ShopOrder } from './shop-order.ts';

// A shop's renewals and add-ons describe changes, and some of them would not do what the buyer has paid for.

const lastSold = (files: readonly LicenseEntry[]): LicenseEntry | undefined =>
  standingOrders(files).findLast(({ holdings }) => holdings.length > 0);

/** Why a late renewal can't be ignored: it has other quantities than the customer has on its last day, or today. */
export function whyNotIgnored(order: ShopOrder, files: readonly LicenseEntry[], today: string): string | undefined {
  const last = lastSold(files);
  if (order.type !== 'renewal' || last === undefined || entryOf(order.reference, files) !== undefined) return undefined;
  const day = order.until < today ? today : order.until;
  const running = last.holdings.filter(({ from = day, until = day, ownEnd }) => !ownEnd && from <= day && day <= until);
  const held = quantitiesOf(running.length > 0 ? running : last.holdings.filter(({ renews }) => renews));
  const changes = Object.entries(order.products ?? {}).flatMap(([product, quantity]) => {
    const more = quantity - (held.get(product) ?? 0);
    return more === 0 ? [] : `--${more > 0 ? 'add' : 'reduce'} ${product}=${Math.abs(more)}`;
  });
  if (order.machines !== undefined && order.machines !== last.sale?.machines)
    changes.push(`--machines ${order.machines}`);
  if (changes.length === 0) return undefined;
  return `This renewal adds no day, but has other quantities than the customer. To change them from today, run lic issue ${order.customer} ${changes.join(' ')}. Then dismiss this order.`;
}

/** The doubts about a new renewal or add-on, which a clerk may accept. */
export function doubtsAbout(order: ShopOrder, files: readonly LicenseEntry[]): string[] {
  const last = lastSold(files);
  if ((order.type !== 'renewal' && order.type !== 'addOn') || last === undefined) return [];
  if (entryOf(order.reference, files) !== undefined) return [];
  const doubts: string[] = [];
  const { machines = 0 } = last.sale ?? {};
  if ((order.machines ?? machines) < machines)
    doubts.push(`This lowers the desktops from ${machines} to ${order.machines} at once. Accept it once that is due.`);
  if (order.type === 'addOn') return doubts;
  const { customer, until, products = {} } = order;
  const renewing = [...quantitiesOf(last.holdings.filter(({ renews }) => renews)).keys()];
  const added = Object.keys(products).filter((one) => products[one] !== 0 && !renewing.includes(one));
  const unnamed = renewing.filter((one) => !Object.hasOwn(products, one));
  if (added.length > 0 && unnamed.length > 0) {
    const change = [...unnamed.map((one) => `${one}=0`), ...Object.entries(products).map((one) => one.join('='))];
    doubts.push(
      `This renews ${unnamed.join(', ')} too, beside the new ${added.join(', ')}. Accept it if both are paid for. Otherwise run lic issue ${customer} --renew ${until} --product ${change.join(' ')}, and dismiss it.`,
    );
  }
  return doubts;
}

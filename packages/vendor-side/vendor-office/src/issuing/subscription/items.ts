import { compareVersions } from '@lic/core';
import type { ProductFeature } from '../../input/catalog.ts';
import type { Payment } from './paid-periods.ts';

/** Names a part of a subscription. A period without `items` has one item for each product, without an id. */
export interface ItemName {
  readonly id?: string | undefined;
  readonly product: string;
}

/** What one item grants. Both numbers are 0 once it is removed. */
export interface Item extends ItemName {
  /** The product's quantity on the servers, or on each desktop. */
  readonly quantity: number;
  /** The number of desktops, which is 0 for servers. */
  readonly machines: number;
}

/** The quantity of each product, and the number of desktops, which is 0 for servers. */
export interface Grant {
  readonly products: ReadonlyMap<string, number>;
  readonly machines: number;
}

/** Looks up the features of a product of the subscription. */
export type FeaturesOf = (product: string) => readonly ProductFeature[];

/** The items that a period states. */
export function itemsOf({ products, machines = 0, items }: Pick<Payment, 'products' | 'machines' | 'items'>): Item[] {
  if (items === undefined)
    return Object.entries(products).map(([product, quantity]) => ({ product, quantity, machines }));
  if (machines === 0) return items.map((item) => ({ ...item, machines }));
  return items.map((item) => ({ ...item, quantity: Math.min(item.quantity, 1), machines: item.quantity }));
}

/** Whether two names mean one item. An item keeps its id when it changes to another product. */
export function isSameItem(a: ItemName, b: ItemName): boolean {
  return a.id === undefined || b.id === undefined ? a.product === b.product : a.id === b.id;
}

/** Adds items up to one for each product. Items on servers add seats, and items for desktops add desktops. */
export function sumOf(items: readonly Item[]): Item[] {
  return byProduct(items, (a, b) => ({
    quantity: a.machines > 0 ? Math.max(a.quantity, b.quantity) : a.quantity + b.quantity,
    machines: a.machines + b.machines,
  }));
}

/** The most of each product that any of these results of {@link sumOf} has. */
export function mostOf(sums: readonly (readonly Item[])[]): Item[] {
  return byProduct(sums.flat(), (a, b) => ({
    quantity: Math.max(a.quantity, b.quantity),
    machines: Math.max(a.machines, b.machines),
  }));
}

function byProduct(items: readonly Item[], combine: (a: Item, b: Item) => Omit<Item, keyof ItemName>): Item[] {
  const combined = new Map<string, Item>();
  for (const { product, quantity, machines } of items) {
    if (quantity === 0) continue;
    const item = { product, quantity, machines };
    const other = combined.get(product);
    combined.set(product, other === undefined ? item : { product, ...combine(other, item) });
  }
  return [...combined.values()];
}

/** What items grant together. A key gives all its desktops the same products, so the largest number counts. */
export function grantOf(items: readonly Item[]): Grant {
  const sums = sumOf(items);
  return {
    products: new Map(sums.map(({ product, quantity }) => [product, quantity])),
    machines: Math.max(0, ...sums.map(({ machines }) => machines)),
  };
}

/** Whether some products are ordered for more desktops than others, which one key can't express. */
export function isUneven(items: readonly Item[]): boolean {
  return new Set(sumOf(items).map(({ machines }) => machines)).size > 1;
}

/** Whether `next` has all the machines of `old`, and all its seats of each feature, in that version or a later one. */
export function covers(next: Grant, old: Grant, featuresOf: FeaturesOf): boolean {
  const seatsIn = ({ products }: Grant) =>
    [...products].flatMap(([product, quantity]) =>
      featuresOf(product).flatMap((feature) => {
        const seats = feature.count === 'uncounted' ? Infinity : feature.count * quantity;
        return [feature, ...(feature.suite ?? [])].map(({ name, version }) => ({ name, version, seats }));
      }),
    );
  const offered = seatsIn(next);
  const needed = seatsIn(old);
  const hasEnough = ({ name, version }: (typeof needed)[number]): boolean => {
    const countIn = (all: typeof needed): number =>
      all
        .filter((one) => one.name === name && compareVersions(one.version, version) >= 0)
        .reduce((sum, { seats }) => sum + seats, 0);
    return countIn(offered) >= countIn(needed);
  };
  return next.machines >= old.machines && needed.every(hasEnough);
}

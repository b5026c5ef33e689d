import { parseLicense, splitLicenses } from '@lic/core';
import type { Office } from '@lic/vendor';
import { daySeconds } from './paid-days.ts';

/** What a customer has on one day. */
export interface Granted {
  /** The seats of each product, or 1 for each product on the desktops. */
  readonly compare: number;
  readonly studio: number;
  readonly desktops: number;
}

export function dateOfDay(day: number): string {
  return new Date(day * daySeconds * 1000).toISOString().slice(0, 10);
}

/** Reads what the office says that a customer has on each day from today on. */
export async function grantedBy(office: Office, customer = 'sub_1'): Promise<(day: number) => Granted> {
  const { customers } = await office.store.journal({ customers: [customer] });
  const { holdings = [], sale } = customers.get(customer)?.licenses.at(-1) ?? {};
  return (day) => {
    const date = dateOfDay(day);
    const held = holdings.filter(({ from, until = date }) => from <= date && date <= until);
    const quantityOf = (name: string): number =>
      held.reduce((sum, { product, quantity }) => (product === name ? sum + quantity : sum), 0);
    const desktops = sale?.later?.findLast(({ from }) => from <= date)?.machines ?? sale?.machines ?? 0;
    return { compare: quantityOf('compare'), studio: quantityOf('studio'), desktops: held.length === 0 ? 0 : desktops };
  };
}

/** Reads the seats of each product from the signed file that the servers of `sub_1` would load. */
export async function signedBy(office: Office): Promise<(day: number) => Granted> {
  const { text } = await office.lastFile('sub_1');
  const features = splitLicenses(text).flatMap((license) => parseLicense(license).features);
  return (day) => {
    const date = dateOfDay(day);
    const running = features.filter(
      ({ startsAt = date, expiresAt = date }) => Date.parse(startsAt) <= Date.parse(date) && date <= expiresAt,
    );
    const seatsOf = (feature: string): number =>
      running.reduce((sum, { name, count }) => (name === feature ? sum + Number(count) : sum), 0);
    // Both products have the feature `compare`, and only `studio` has `merge`.
    return { compare: seatsOf('compare') - seatsOf('merge'), studio: seatsOf('merge'), desktops: 0 };
  };
}

/** What commands and routes need before they run, and what undoes them. */

import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { adminKeyOf } from '@lic/core/internal';
import { dayMs, hourMs } from '@lic/runtime/internal/durations';
import type { RunningSite } from './running-site.ts';
import { hostName, special, userName } from './site-terms.ts';

/** A user with a history, whom no rule excludes. */
export const someone = { user: userName(1), host: hostName(1) } as const;

const dayOf = ({ generated }: RunningSite, daysAgo: number): string =>
  new Date(generated.endMs - daysAgo * dayMs).toISOString().slice(0, 10);

/** The first day of the history. */
export const firstDay = (site: RunningSite): string => dayOf(site, site.generated.size.days);

export const sixWeeksAgo = (site: RunningSite): string => dayOf(site, 42);

/** A month that has ended. */
export const pastMonth = (site: RunningSite): string => dayOf(site, 35).slice(0, 7);

type SeatRequest = Readonly<Record<'key' | 'feature' | 'user' | 'host', string>>;

/** The fields of a new request for a seat of the popular feature. */
export const seatRequest = (): SeatRequest => ({
  key: randomUUID(),
  feature: special.popular,
  ...someone,
});

export const borrowRequest = (): SeatRequest & { readonly ends: object } => ({
  ...seatRequest(),
  ends: { inMs: hourMs },
});

export async function takeSeat(site: RunningSite): Promise<{ readonly key: string; readonly grant: string }> {
  const request = seatRequest();
  const { grants } = await site.ask<{ grants: [{ id: string }] }>('checkout', request);
  return { key: request.key, grant: grants[0].id };
}

export async function borrowSeat(
  site: RunningSite,
): Promise<{ readonly key: string; readonly id: string; readonly token: string }> {
  const request = borrowRequest();
  const { borrow, token } = await site.ask<{ borrow: { id: string }; token: string }>('borrow', request);
  return { key: request.key, id: borrow.id, token };
}

/** The fields that add a new viewer. */
export async function newAdministrator(): Promise<{
  readonly name: string;
  readonly key: string;
  readonly role: string;
}> {
  return { name: `viewer-${randomUUID()}`, key: (await adminKeyOf(randomUUID())).publicKey, role: 'viewer' };
}

/** Returns the name. */
export async function addAdministrator(site: RunningSite): Promise<string> {
  const fields = await newAdministrator();
  await site.ask('admin/adminAdd', fields);
  return fields.name;
}

/** The site's policy with one limit changed, differently in each call. */
export async function changedPolicy(site: RunningSite): Promise<string> {
  const text = await readFile(site.at('policy.yaml'), 'utf8');
  return text.replace('count: 50 }', `count: ${100 + Math.floor(performance.now() / 100)} }`);
}

/** A license for one more feature. Its id is `added`. */
export const addedLicense = (site: RunningSite): Promise<string> => readFile(site.at('added.json'), 'utf8');

export const addLicense = async (site: RunningSite): Promise<unknown> =>
  site.ask('admin/licenseAdd', { license: await addedLicense(site) });

export const removeLicense = (site: RunningSite): Promise<unknown> =>
  site.ask('admin/licenseRemove', { ids: ['added'], yes: true });

export const standby = 'secondary-2';

export const drain = (site: RunningSite): Promise<unknown> => site.ask('admin/drain', { server: standby });

export const undrain = (site: RunningSite): Promise<unknown> => site.ask('admin/undrain', { server: standby });

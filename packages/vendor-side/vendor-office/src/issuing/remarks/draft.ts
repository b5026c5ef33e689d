import type { License, SeatTimeline, TimelineLoss } from '@lic/core';
import { licensesInForce } from '@lic/core/internal';
import type { Catalog } from '../../input/catalog.ts';
import type { Order } from '../../input/order.ts';
import type { LicenseEntry } from '../../journal/entries.ts';
import type { Journal } from '../../journal/journal.ts';
import type { FeatureRemark } from '../concern.ts';
import type { DesktopChange } from '../desktops.ts';
import type { OrderContext } from '../holdings/account.ts';
import type { PlannedLicense } from '../next-licenses.ts';
import type { PoolChange } from '../pools/pool-change.ts';

/** The journal's entry for a file, which need not be signed yet. */
export type DraftEntry = Omit<LicenseEntry, 'keyId'>;

/** A planned file, and what it was planned from. */
export interface Draft extends OrderContext {
  readonly catalog: Catalog;
  readonly journal: Journal;
  readonly vendor: string;
  /** The customer's earlier files, oldest first. */
  readonly earlier: readonly LicenseEntry[];
  readonly entry: DraftEntry;
  readonly licenses: readonly PlannedLicense[];
  readonly losses: readonly TimelineLoss[];
  /** The terms that a reduction takes from seats that other products replace. */
  readonly lostTerms: readonly FeatureRemark[];
  readonly before: readonly SeatTimeline[];
  readonly after: readonly SeatTimeline[];
  readonly change: PoolChange;
  readonly desktops: DesktopChange | undefined;
}

/** The licenses that are active according to an order's requests. */
export function reportedLicenses({ requests = [], rehost }: Order): readonly License[] {
  const all = [...requests, rehost].flatMap((request) => request?.licenses ?? []);
  return licensesInForce([...new Map(all.map((license) => [license.id, license])).values()]);
}

/** Whether a customer has seats without an end. */
export function hasEndlessSeats({ holdings }: DraftEntry): boolean {
  return holdings.some(({ until }) => until === undefined);
}

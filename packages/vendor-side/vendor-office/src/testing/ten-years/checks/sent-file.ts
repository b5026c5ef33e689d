import type { License, LicenseFeature } from '@lic/core';
import { dayMs } from '@lic/runtime/internal/durations';
import type { Concern } from '../../../issuing/concern.ts';
import { type Feature, poolKey, servedBy } from '../model/catalog.ts';
import type { Pool } from '../model/pools.ts';
import type { Sale } from '../model/sale.ts';
import { dayOf } from '../model/sold.ts';

/** An entry of a license, with the days on which it grants something. `quantity` includes the overdraft. */
export interface Grant {
  readonly entry: LicenseFeature;
  readonly key: string;
  readonly feature: Feature;
  readonly version: number;
  readonly first: number;
  readonly last: number;
  readonly quantity: number;
}

/** A license that the office has issued. */
export interface Signed {
  readonly text: string;
  readonly license: License;
  readonly supersedes: ReadonlySet<string>;
  readonly grants: readonly Grant[];
  readonly last: number;
}

/** A license file, what it must grant, and the warnings that the clerk has confirmed for it. */
export interface SentFile extends Sale {
  readonly number: number;
  readonly issuedOn: number;
  readonly licenses: readonly Signed[];
  readonly grants: readonly Grant[];
  readonly pools: readonly Pool[];
  readonly confirmed: readonly Concern[];
}

export function signedOf(text: string): Signed {
  const license = JSON.parse(text) as License;
  const grants = license.features.map((entry) => ({
    entry,
    key: poolKey(entry.name, entry.version),
    feature: servedBy(entry.name),
    version: Number(entry.version),
    // An entry that starts at an instant has the evening before its first day.
    first: entry.startsAt === undefined ? 0 : Math.ceil(Date.parse(entry.startsAt) / dayMs),
    last: dayOf(entry.expiresAt) + (entry.graceDays ?? 0),
    quantity: Number(entry.count) + (entry.overdraft ?? 0),
  }));
  const last = Math.max(...grants.map((one) => one.last));
  return { text, license, supersedes: new Set(license.supersedes), grants, last };
}

export function isConfirmed({ confirmed }: SentFile, kind: Concern['kind'], feature: string): boolean {
  return confirmed.some((one) => one.kind === kind && one.features?.some((name) => servedBy(name) === feature));
}

export const isCorrection = ({ order }: Sale): boolean => (order.undo ?? order.reduce ?? order.cancel) !== undefined;

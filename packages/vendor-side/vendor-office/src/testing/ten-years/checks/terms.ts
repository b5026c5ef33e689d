import assert from 'node:assert/strict';
import type { LicenseFeature } from '@lic/core';
import { type Feature, isStock } from '../model/catalog.ts';
import { daysFrom, newestReleaseOf, type Seats } from '../model/pools.ts';
import { dateOf, dayOf, quantityOn } from '../model/sold.ts';
import { isConfirmed, type SentFile } from './sent-file.ts';

/** Seats that get a term which they have not paid for. */
export interface Excess {
  readonly feature: Feature;
  /** The product, the term and its value. */
  readonly what: string;
  readonly seats: Seats;
  /** The grace period of their pool. */
  readonly graceDays: number;
}

/** A term as a number, where more is better. */
interface Scale {
  /** Undefined if the entry can't show it. */
  granted(entry: LicenseFeature): number | undefined;
  paid(seats: Seats): number;
  /** The most that a pool may get. Default: the most that any of its seats have paid for. */
  limit?(all: readonly Seats[]): number;
  /** Whether more would be of use to these seats. Default: yes. */
  matters?(seats: Seats): boolean;
}

const scales: Readonly<Record<string, Scale>> = {
  borrow: {
    granted: ({ borrow }) => borrow?.longestSeconds ?? 0,
    paid: ({ terms }) => terms.borrow?.longestSeconds ?? 0,
  },
  sharedBy: {
    granted: ({ sharedBy }) => Number(sharedBy?.join() === 'user'),
    paid: ({ terms }) => Number(terms.sharedBy !== undefined),
  },
  graceDays: {
    // Named seats have their grace period as part of their term.
    granted: ({ expiresAt, named, graceDays = 0 }) => (expiresAt === undefined || named ? undefined : graceDays),
    paid: ({ terms }) => terms.graceDays ?? 0,
    matters: ({ last }) => last < Infinity,
  },
  supportedUntil: {
    granted: ({ supportedUntil }) => dayOf(supportedUntil),
    paid: newestReleaseOf,
    limit(all) {
      if (all.every(({ term }) => term !== 'permanent')) return Infinity;
      const graceDays = Math.max(...all.map(({ terms }) => terms.graceDays ?? 0));
      return Math.max(...all.map(({ maintainedUntil, last }) => maintainedUntil ?? last + graceDays));
    },
    matters: (seats) => newestReleaseOf(seats) < seats.last,
  },
};

/**
 * Each entry of a file has terms and releases that are as good as those of all seats in its pool, and no better than
 * the best of them. So this holds on every day. Returns who gets more than was paid for.
 */
export function checkTerms(file: SentFile): Excess[] {
  return file.pools.flatMap(({ key, feature, seats: all }) => {
    const live = all.filter(({ graceEnd }) => graceEnd >= file.issuedOn);
    const entries = file.grants.flatMap((one) => (one.key === key && one.last >= file.issuedOn ? one.entry : []));
    const graceDays = Math.max(0, ...live.map(({ terms }) => terms.graceDays ?? 0));
    const excesses: Excess[] = [];
    const note = (term: string, isExcess: (seats: Seats) => boolean): void => {
      for (const seats of live.filter(isExcess))
        excesses.push({ feature, what: `${seats.product} gets ${term} for ${key}`, seats, graceDays });
    };
    for (const [term, scale] of Object.entries(scales))
      for (const value of new Set(entries.flatMap((entry) => scale.granted(entry) ?? []))) {
        const best = Math.max(...live.map((seats) => scale.paid(seats)));
        assert(
          best <= value && value <= (scale.limit?.(live) ?? best),
          `${key} has ${term} ${value}, but ${best} was paid for`,
        );
        note(`${term} ${value}`, (seats) => scale.paid(seats) < value && scale.matters?.(seats) !== false);
      }
    for (const value of new Set(entries.map(({ vendorData }) => vendorData))) {
      assert(
        decisive(live, file).some(({ terms }) => terms.vendorData === value),
        `${key} has the vendorData ${value}`,
      );
      note(`vendorData ${value}`, ({ terms }) => terms.vendorData !== value);
    }
    for (const version of isStock(feature) ? new Set(entries.map((entry) => entry.version)) : []) {
      assert(
        live.every((seats) => seats.version <= Number(version)),
        `${key} has only version ${version}`,
      );
      note(`version ${version}`, (seats) => seats.version < Number(version));
    }
    return excesses;
  });
}

/** The seats whose `vendorData` a pool may get: the vendor's choice, or else none that end before others begin. */
function decisive(live: readonly Seats[], { order, sold }: SentFile): Seats[] {
  const chosen = live.filter(({ product }) => product === sold.termsOf);
  if (order.termsOf !== undefined && chosen.length > 0) return chosen;
  const lastStart = Math.max(...live.map(({ first }) => first));
  return [...chosen, ...live.filter(({ last }) => last >= lastStart)];
}

/** On every day, each excess was confirmed for this file, or is within those of the file before it. */
export function checkExcesses(file: SentFile, excesses: readonly Excess[], before: readonly Excess[]): void {
  // Seats whose term has ended still use the excess in their grace period.
  const usable = ({ seats, graceDays }: Excess): Seats =>
    seats.last < file.issuedOn ? { ...seats, last: seats.last + graceDays } : seats;
  const unconfirmed = excesses.filter(({ feature }) => !isConfirmed(file, 'excess', feature));
  for (const what of new Set(unconfirmed.map((one) => one.what))) {
    const seatsIn = (some: readonly Excess[]): Seats[] => some.filter((one) => one.what === what).map(usable);
    const [now, known] = [seatsIn(excesses), seatsIn(before)];
    for (const day of daysFrom(file.issuedOn, [...now.map(({ first }) => first), ...known.map(({ last }) => last + 1)]))
      if (quantityOn(now, day) > quantityOn(known, day))
        assert.fail(`Nobody has confirmed that ${what} on ${dateOf(day)}`);
  }
}

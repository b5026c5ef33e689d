// What was paid for. This directory follows docs/reference/vendor-office.md, and runs no code of the office.

import { dayMs } from '@lic/runtime/internal/durations';
import { type Product, termsOf } from './catalog.ts';

/** A line of an invoice. Days are counted from 1970. */
export interface Line {
  readonly reference: string;
  readonly product: Product;
  readonly version: number;
  readonly quantity: number;
  readonly first: number;
  readonly last: number;
  /** How it was sold. A number is an add-on's own end. A reduction changes only `last`. */
  readonly term: 'permanent' | 'subscription' | number;
  /** The next renewal continues it. */
  readonly renews: boolean;
  /** The last day of maintenance. Only permanent lines have one. */
  readonly maintainedUntil?: number;
}

/** A purchase of prepaid units. */
export interface Units {
  readonly reference: string;
  readonly name: string;
  readonly count: number;
}

/** All that one customer has paid for. */
export interface Sold {
  readonly lines: readonly Line[];
  readonly units: readonly Units[];
  /** Units that were used before a refund don't count against those bought after it. */
  readonly refunds: number;
  /** The product whose `vendorData` the vendor has chosen. */
  readonly termsOf?: Product;
}

export const nothingSold: Sold = { lines: [], units: [], refunds: 0 };

export const dateOf = (day: number): string => new Date(day * dayMs).toISOString().slice(0, 10);
export const dayOf = (date: string | undefined): number => (date === undefined ? Infinity : Date.parse(date) / dayMs);

/** The day before the anniversary. */
export function yearsFrom(first: number, years: number): number {
  const date = new Date(first * dayMs);
  return date.setUTCFullYear(date.getUTCFullYear() + years) / dayMs - 1;
}

export function graceEndOf(line: Line): number {
  return line.last + termsOf(line).reduce((most, { graceDays = 0 }) => Math.max(most, graceDays), 0);
}

export function quantityOn(lines: readonly Pick<Line, 'first' | 'last' | 'quantity'>[], day: number): number {
  return lines.reduce((sum, { first, last, quantity }) => (first <= day && day <= last ? sum + quantity : sum), 0);
}

/** The lines that have not ended, and those of a lapsed subscription. */
export function held({ lines }: Sold, today: number): Line[] {
  return lines.filter((line) => line.renews || graceEndOf(line) >= today);
}

export const grantsAnything = ({ lines }: Sold, today: number): boolean =>
  lines.some((line) => graceEndOf(line) >= today);
export const subscriptionEnd = ({ lines }: Sold): number | undefined => lines.find(({ renews }) => renews)?.last;

/** The different last days of maintenance, of seats that no reduction ends. */
export function maintenanceEnds(lines: readonly Line[]): number[] {
  return [...new Set(lines.flatMap(({ last, maintainedUntil }) => (last === Infinity ? (maintainedUntil ?? []) : [])))];
}

/** The prepaid units that come with a line. */
export function unitsOf(line: Line): Units[] {
  return termsOf(line).flatMap(({ name, count, metered }) =>
    metered === 'once' ? { reference: line.reference, name, count: count * line.quantity } : [],
  );
}

/** Whether "the oldest seats" has one meaning: lines that differ have begun in the order of their purchase. */
export function hasClearAges(lines: readonly Line[]): boolean {
  const isAlike = (a: Line, b: Line): boolean => a.version === b.version && a.maintainedUntil === b.maintainedUntil;
  return lines.every((line, at) =>
    lines.slice(0, at).every((older) => older.first < line.first || isAlike(older, line)),
  );
}

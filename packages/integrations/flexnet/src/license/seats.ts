import type { Entry } from './entries.ts';

/** Seats of one feature from one line. */
export interface Seats {
  readonly name: string;
  readonly version: string;
  readonly count: number | 'uncounted';
  /** The line, whose attributes apply. */
  readonly entry: Entry;
  /** Features of the suite, if it is one. */
  readonly suite?: readonly Pick<Seats, 'name' | 'version'>[];
}

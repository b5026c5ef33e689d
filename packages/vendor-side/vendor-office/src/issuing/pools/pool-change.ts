import type { LicenseFeature } from '@lic/core';
import type { Day } from '../../input/calendar.ts';
import type { Pool } from './pools.ts';

/** A customer's pools, and the features of the file that grants them. */
interface Granted {
  readonly pools: readonly Pool[];
  readonly entries: readonly LicenseFeature[];
}

/** The pools without and with the next file. */
export interface PoolChange {
  readonly before: Granted;
  readonly after: Granted;
  readonly today: Day;
}

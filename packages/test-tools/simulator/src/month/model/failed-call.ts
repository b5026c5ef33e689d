import type { LicError } from '@lic/interfaces';
import type { Uplink } from '../world/internet.ts';
import type { Seat } from './knowledge.ts';
import type { TeamKey } from './team-key.ts';

/** A call of a program that has failed. The computer's network has stayed the same during it. */
export interface FailedCall {
  readonly beganMs: number;
  readonly uplink: Uplink;
  /** Whether only the office can tell the program where the seats are. */
  readonly needsOffice: boolean;
  /** The seat that the call has asked for. */
  readonly seat: Seat | undefined;
  /** The keys that the program may have used. */
  readonly keys: readonly TeamKey[];
  /** Whether its user has changed from the license key to a personal key since the program started. */
  readonly hasChangedName: boolean;
  readonly error: LicError;
}

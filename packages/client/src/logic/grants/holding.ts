import type { Covered, EndReason, SeatsTaken } from '@lic/core';
import type { WireGrant } from '@lic/protocol/internal';
import type { WantedFeature } from '../inputs.ts';
import type { Licensed } from './known-license.ts';

/** Where a seat or a feature comes from. */
export interface SeatSource {
  /** The kind of source. `file` is a license without servers, and `trial` is the license that the product ships. */
  readonly kind: 'server' | 'borrow' | 'file' | 'trial';
  /** The absolute path of the license file, if the kind is `file` and the client has read it from the disk. */
  readonly path?: string;
}

/** A grant, as the logic keeps it. */
export interface Holding {
  readonly id: string;
  readonly feature: string;
  readonly version: string;
  readonly count: number;
  readonly sinceMs: number;
  readonly leaseMs: number;
  readonly reclaim: 'lease' | 'disconnect';
  /** When the license expires; undefined if it is permanent. */
  readonly expiresAtMs: number | undefined;
  /** When the borrow expires, if the seats are borrowed. */
  readonly borrowedUntilMs?: number;
  /** Where the seats come from. Undefined if they come from servers. */
  readonly source: SeatSource | undefined;
  /** Whether the seats were granted in the grace period. */
  readonly inGrace: boolean;
  /** Whether the grant exceeds the licensed count. */
  readonly overdraft: boolean;
  /** The vendor's data for the product, from the license. */
  readonly vendorData: string | undefined;
  /** The id that grants of the same shared seats have in common. Undefined if the seats are not shared. */
  readonly share: string | undefined;
  /** The suite seats or tokens that the grant takes. Undefined if it takes seats of the feature itself. */
  readonly takes: SeatsTaken | undefined;
  /** The customer's name in the license. Undefined for a client that trusts any server. */
  readonly licensee: string | undefined;
  readonly licenseId: string | undefined;
  /** How long the checkout waited in the queue, ms. */
  waitedMs: number;
  /** The request that this grant answers. */
  request: WantedFeature | undefined;
  /** The newest license that is known to cover the grant. */
  licensed: Licensed | undefined;
  /** When the license stops covering the grant, by the wall clock, ms; Infinity if it is permanent. */
  validUntilMs: number;
  /** The last reported activity, monotonic ms; null if the product reports none: then the grant is never idle. */
  activeMs: number | null;
  /** Whether an end that the servers request is acknowledged only at the checkin, because stopping takes time. */
  defersAcknowledgement: boolean;
  /** Whether `lost` was emitted, and neither `resumed` nor `ended` since. */
  isLost: boolean;
  /** Why the grant has ended, or null. Once set, it never changes. */
  end: { readonly code: EndReason; readonly note?: string } | null;
}

/**
 * The state of a grant.
 *
 * - `holding`: the seats are held.
 * - `reconnecting`: the client is looking for a server. The seats are held while {@link Grant.holds} is true.
 * - `lost`: the lease has expired, so another client may have the seats. The grant may still resume.
 * - `ended`: the grant has ended permanently.
 */
export type GrantState = 'holding' | 'reconnecting' | 'lost' | 'ended';

/** Creates the record of a new grant. With `coverage`, the license's values replace those that the server sent. */
export function newHolding(grant: Omit<WireGrant, 'state' | 'checkoutSeq'>, coverage?: Covered): Holding {
  const { expiresAtMs, takes, vendorData } = coverage ?? grant;
  return {
    id: grant.id,
    feature: grant.feature,
    version: grant.version,
    count: grant.count,
    sinceMs: grant.sinceMs,
    leaseMs: grant.leaseMs,
    reclaim: grant.reclaim,
    expiresAtMs,
    inGrace: coverage === undefined ? (grant.inGrace ?? false) : grant.sinceMs >= (expiresAtMs ?? Infinity),
    overdraft: grant.overdraft ?? false,
    share: coverage !== undefined && coverage.use.share === undefined ? undefined : grant.share,
    takes,
    vendorData,
    licensee: coverage?.licensee,
    licenseId: coverage?.licenseId,
    source: undefined,
    waitedMs: 0,
    request: undefined,
    licensed: undefined,
    validUntilMs: Infinity,
    activeMs: null,
    defersAcknowledgement: false,
    isLost: false,
    end: null,
  };
}

import { readVersion, type Version } from '../../license/feature-versions.ts';
import { releaseMs } from '../../license/validity.ts';
import type { CheckoutCommand } from '../commands/commands.ts';
import type { Identified } from '../state/holder-identity.ts';
import type { Grant, Source } from '../state/records.ts';

/** The attributes of a holding or waiting client that shares and rules need. */
export interface Claimant extends Identified {
  /** The client's display; '' if it named none. */
  readonly display: string;
  /** The vendor-defined sharing key; '' if there is none. */
  readonly shareKey: string;
  /** The client's address as the server saw it; '' if unknown. */
  readonly address: string;
  /**
   * Whether the claim is a booking. A booking neither shares seats nor reuses lingering ones, since anybody with its
   * key may draw from it.
   */
  readonly isBooking?: boolean;
}

/** A request for seats of a pool. */
export interface Claim extends Claimant {
  readonly count: number;
  /** The fewest seats that will do: at most `count`. */
  readonly countMin: number;
}

/** The requirements of a request other than seats. */
export interface Need {
  /** The minimum version; undefined: any. */
  readonly version: Version | undefined;
  /** When the product was released; undefined: unknown. */
  readonly releasedAtMs: number | undefined;
}

/** Parses the version and the release date of a request. An invalid value is undefined, like an absent one. */
export function needOf({ version, releasedAt }: Pick<CheckoutCommand, 'version' | 'releasedAt'>): Need {
  return {
    version: version === undefined ? undefined : readVersion(version),
    releasedAtMs: releasedAt === undefined ? undefined : releaseMs(releasedAt),
  };
}

/** The source that serves a claim, and the number of seats of the requested feature. */
export interface Part {
  readonly source: Source;
  readonly count: number;
  /** The booking from which the seats are drawn. */
  readonly drawsFrom?: Grant | undefined;
  /** The older booking that the new booking takes over. */
  readonly replaces?: Grant | undefined;
}

/** Converts the claim to seats of the pool that serves it. */
export function claimOn<C extends Claim>({ covered }: Source, claim: C): C {
  if (covered === undefined || covered.price === 1) return claim;
  const { price } = covered;
  return { ...claim, count: claim.count * price, countMin: claim.countMin * price };
}

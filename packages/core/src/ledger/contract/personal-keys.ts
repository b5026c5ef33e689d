import type { GrantView, NamedSeatView } from './views.ts';

/** The `credential` of a request that was made with the license key. Any other value is a personal public key. */
export const licenseKeyCredential = 'license';

/** Only a `valid` key gets anything new. The removal of a name also makes its replaced keys `removed`. */
export type KeyStanding = 'valid' | 'expired' | 'replaced' | 'removed';

/** The key of one person or job, with hosted seats. */
export interface PersonalKeyView {
  readonly name: string;
  /** The public key. */
  readonly key: string;
  readonly isJob: boolean;
  /** Set if the key was issued for a service, whose requests may name other users. */
  readonly isService?: true;
  /** License time at which the key expires; absent: never. */
  readonly untilMs?: number;
  /** License time at which a key that expires was issued; absent before ledger version 16. */
  readonly sinceMs?: number;
  /** The standing as of the last command. An expiry causes no command, so a caller with a clock compares `untilMs`. */
  readonly standing: KeyStanding;
}

/** What is held for or via one name, with whichever key it was taken. */
export interface UserHoldings {
  /** The seats of the name's grants and borrows. */
  readonly seats: number;
  /** The grants that are not ending. */
  readonly activeGrants?: readonly GrantView[];
  readonly borrows: readonly GrantView[];
  readonly namedSeats: readonly NamedSeatView[];
}

/** The ledger's views of personal keys. Names are compared as the active policy compares them. */
export interface PersonalKeyViews {
  /** The newest key of each name, valid or expired, sorted by name. */
  personalKeys(): readonly PersonalKeyView[];
  /** The replaced and removed keys that are remembered, the oldest first. */
  formerPersonalKeys(): readonly PersonalKeyView[];
  /** A current or former key by its public key. The ledger denies an unknown key as a removed one. */
  personalKeyBy(key: string): PersonalKeyView | undefined;
  /** The current keys of a name, that of the same spelling first. There are several if a later policy made names equal. */
  personalKeysOf(name: string): readonly PersonalKeyView[];
  /** Whether the license key takes no seats. */
  requiresPersonalKeys(): boolean;
  /** The form of a name that is the same for all equal names. */
  canonicalUser(name: string): string;
  /** The holdings of each of the names. O(names + grants + borrows + named seats). */
  holdingsOfUsers(names: readonly string[]): ReadonlyMap<string, UserHoldings>;
}

/** The lowest and the highest ledger version that a server can apply. */
export interface LedgerVersionRange {
  readonly min: number;
  readonly max: number;
}

/**
 * The ledger versions that this code knows. The active version is in the log (guarantee M8 Ledger
 * versions).
 */
export const ledgerVersions = { min: 1, max: 16, current: 16 } as const satisfies LedgerVersionRange & {
  /** The version of a new triad, if all its servers know it. */
  readonly current: number;
};

/** Adds `recover`, the exchange of a server by a reload, and denials `STATE_DIFFERS`. */
export const recoverVersion = 2;

/**
 * Adds most license terms, multiple and larger license files, policies, borrows, metered features and the usage record.
 */
export const termsVersion = 5;

/**
 * A first request that obtains nothing leaves no session, and each address can add only a limited number of denials to
 * the usage record.
 */
export const boundedDenialsVersion = 6;

/** Policies may set `ignoreCase`, which servers of earlier ledger versions would ignore. */
export const ignoreCaseVersion = 6;

/** Administrators with names and roles, whose actions are in the usage record. */
export const administratorsVersion = 7;
/** The leader may extend all leases while many clients are connected. */
export const leaseExtensionVersion = 7;

/** The usage record has the project of each grant and borrow. */
export const recordedProjectsVersion = 8;
/** Policies may say who may borrow. */
export const borrowersVersion = 8;

/** Adds `incident`, and its record in the usage record. */
export const incidentsVersion = 9;
/** Licenses may forbid or limit early returns of borrowed seats. */
export const earlyReturnsVersion = 9;
/** The ledger remembers which licenses were superseded. */
export const supersededVersion = 9;

/** Administrators may acknowledge notices. */
export const acknowledgementsVersion = 10;
/** A borrow expires at a gap or a drop in the licensed count that leaves no room for it. */
export const borrowsWithinCountVersion = 10;

/** Groups of a policy may have their members from a directory. Adds `members`, and its record. */
export const directoryVersion = 11;
/** A checkout may book seats under a key, or draw from such a booking. */
export const bookingsVersion = 11;
/** Sign-ins through an identity provider, and the role `helpdesk`. */
export const signInsVersion = 11;

/** The usage record has the fields of each administrative action as data. */
export const actionFieldsVersion = 12;
/** A checkout whose count a `max` rule lowers draws that count from its booking. */
export const loweredDrawsVersion = 12;
/** Seats, owners and used units of a version that the license no longer has count against a higher version. */
export const movedSeatsVersion = 12;
/** A recovery ends all sign-ins, and its sessions continue from epochs and sequence numbers that its log lacks. */
export const lostEntriesVersion = 12;
/** The ledger remembers the hashes of the licenses that were active. */
export const formerLicensesVersion = 12;
/** Policies may set `patterns` and `domains`, and the exclusion of a user holds under any domain. */
export const nameMatchingVersion = 12;

/** Personal keys for hosted seats, and the switch that requires them. */
export const personalKeysVersion = 13;

/** Reservations share the free seats in the order of their rules. Before, each kept all its unused seats from the others. */
export const orderedReservationsVersion = 14;

/** The wait after forming or a recovery is frozen when it begins, differs by feature, and survives elections. Adds `waited`. */
export const frozenWaitVersion = 15;
/** A borrow shares its user's seat if the license shares seats by user and host. */
export const ownSeatBorrowsVersion = 15;

/**
 * A hopeless checkout is denied, and a queue entry blocks only pools that could serve it. Reserved seats are kept in the
 * highest versions, and a lingering seat uses its holder's reservation.
 */
export const usableSeatsVersion = 15;

/** License time may step and be reset, and the usage record has the time that really passed. Adds `clock` and `resetTime`. */
export const timeStepsVersion = 16;

/** An instance yields until a command ends that, and then waits as after a recovery. */
export const lastingYieldVersion = 16;

/** The usage record says which request a consumption or a refund belongs to. */
export const recordedRequestsVersion = 16;

/** User names are compared without case, unless the policy says `ignoreCase: false`. Seats follow its `domains`. */
export const foldedNamesVersion = 16;
/** A `max` rule counts a named seat once if its user borrows it, also where several pools could lend the feature. */
export const namedBorrowsVersion = 16;
/** A price may name the day from which it applies. Earlier releases can't parse such a policy for their reports. */
export const datedPricesVersion = 16;

/** The server that replaces a drained server is drained too. */
export const inheritedDrainVersion = 16;

/** A checkout or consumption may name its `user`, `project` and `label`, and a personal key may be a service's. */
export const holderFieldsVersion = 16;

/** A session and a queue have the limits that a service needs, and denials for a service's users keep their names. */
export const serviceLimitsVersion = 16;

/** The settings may change after forming. Adds `configure`, `retireSettings` and `prolongWait`. */
export const changedSettingsVersion = 16;

/** A checkout with a wait that exceeds a `max` rule waits for that rule. */
export const limitWaitsVersion = 16;

/** The usage record has the requests that were refused because of the sender's role. */
export const roleRefusalsVersion = 16;

/** A directory group may become unread again. Adds `isUnread` of `members`. */
export const unreadGroupsVersion = 16;

/** A policy may be larger than one command. Adds `policyPart`. */
export const policyPartsVersion = 16;

/** The limits on personal keys are those that a large customer needs. */
export const manyKeysVersion = 16;

/** These versions were never active on a released server. */
const unreleasedVersions: readonly number[] = [3, 4];

export function knowsVersion({ min, max }: LedgerVersionRange, version: number): boolean {
  return version >= min && version <= max && !unreleasedVersions.includes(version);
}

/** The releases that servers can be rolled back to, oldest first, each with the newest ledger version that it knows. */
const rollbackReleases = [
  { release: '1.1.0', versionMax: 15 },
  { release: '2.0.0', versionMax: 16 },
] as const;

/**
 * The oldest release of lic that servers can be rolled back to while a ledger version is active. Undefined for 0, the
 * version of an empty ledger.
 */
export function oldestReleaseFor(version: number): string | undefined {
  return version === 0 ? undefined : rollbackReleases.find(({ versionMax }) => version <= versionMax)?.release;
}

import { licenseLimits } from '../../license/license.ts';

/** Limits of the ledger. Whatever exceeds one is refused, denied or dropped as documented here, never silently run. */
export const ledgerLimits = {
  /** Concurrent sessions; one more is denied `TOO_MANY_SESSIONS`. */
  sessionsMax: 1_000_000,
  /** Grants and queue entries of one session; one more is denied `TOO_MANY_GRANTS`. */
  grantsPerSessionMax: 40_000,
  /** The value that replaces `grantsPerSessionMax` before ledger version 16. */
  smallGrantsPerSessionMax: 10_000,
  /**
   * The size of a session's grants in the answer to a resume, which must fit a frame. It lowers `grantsPerSessionMax`
   * under a license with long names or vendor data.
   */
  listedGrantsBytesMax: 15 * 1024 * 1024,
  /** Waiting entries of one feature; one more is denied `QUEUE_FULL`. */
  queuePerFeatureMax: 50_000,
  /** The value that replaces `queuePerFeatureMax` before ledger version 16. */
  smallQueuePerFeatureMax: 10_000,
  /**
   * Checkouts of one feature that wait or have waited for a `max` rule; one more is denied `QUEUE_FULL`. They don't
   * count toward `queuePerFeatureMax`, even after they have joined the queue.
   */
  limitWaitersPerFeatureMax: 100_000,
  /** Those of `limitWaitersPerFeatureMax` that one user may have. */
  limitWaitersPerUserMax: 20_000,
  /** Bookings and queue entries under one key; one more booking is denied `TOO_MANY_GRANTS`. */
  bookingsPerKeyMax: 1000,
  /**
   * The longest time for which others may overtake a queued booking of several features. After this time, or half of
   * its wait if that is shorter, free seats are kept for the booking.
   */
  bookingPassedMsMax: 300_000,
  /**
   * The size of a policy's text and parsed rules together, as JSON. With the licenses, it must fit the first block of a
   * snapshot.
   */
  policyBytesMax: 12_000_000,
  /** The longest policy in one command. A longer one needs ledger version 16. */
  smallPolicyCharsMax: 400_000,
  /** The length of one part of a policy. At three bytes for each character, it fits a chunk of a snapshot. */
  policyPartCharsMax: 80_000,
  /** More parts than a policy of `policyBytesMax` has. */
  policyPartsMax: 200,
  /** The maximum number of denials that the preview of a policy lists. */
  policyDenialsMax: 100,
  /** The maximum length of the label of a checkout or a consumption. */
  labelCharsMax: 256,
  /** The maximum number of holders that a denial names. */
  denialHoldersMax: 10,
  /**
   * The maximum number of remembered results of one session (denied, ended, done), besides its current grants and queue
   * entries. The oldest is dropped first: a repeat of it is refused, and never run again.
   */
  resultsPerSessionMax: 4096,
  /**
   * The maximum number of ended sessions that are remembered. Those whose first request obtained nothing are dropped
   * first, then the oldest.
   */
  endedSessionsMax: 100_000,
  /** The window of license time within which equal denials are combined into one usage record. */
  denialsJoinedMs: 60_000,
  /**
   * The maximum number of distinct denials that are counted at one time. Further ones are counted together. Before
   * ledger version 6, a further one ends the oldest count.
   */
  denialsJoinedMax: 10_000,
  /** The limit on distinct denials that are counted for one address, which may be a terminal server or a build farm. */
  denialsPerAddressMax: 1000,
  /** Replaces `denialsJoinedMax` for the denials of services' users, which are counted separately. */
  serviceDenialsJoinedMax: 100_000,
  /** Replaces `denialsPerAddressMax` for the denials of services' users. */
  serviceDenialsPerAddressMax: 40_000,
  /** The maximum number of grants that one command may name. */
  grantsPerCommandMax: 10_000,
  /**
   * The maximum number of grants and queue entries that the passing of license time ends in one command, so that no
   * command blocks a server. The rest stays due (`nextDeadlineMs`) and ends with the next commands.
   */
  endsPerCommandMax: 1000,
  /** Concurrent snapshots; beginning one more aborts the oldest. */
  snapshotsMax: 4,
  /** The maximum number of seats in one checkout. */
  countMax: 1_000_000,
  /** Concurrent borrows; one more is denied `TOO_MANY_BORROWS`. */
  borrowsMax: 100_000,
  /** The default for how long a borrowed seat stays taken after its end, since a client's clock may be behind. */
  borrowMarginMs: 600_000,
  /** Consumptions that are remembered at one time; one more is denied `TOO_MANY_CONSUMPTIONS`. */
  consumptionsMax: 100_000,
  /**
   * How long a consumption's id is remembered. A client that loses its session before it receives the reply repeats the
   * request in its next session, and gives up long before this time.
   */
  consumptionRememberedMs: 300_000,
  /** The maximum number of administrators. */
  administratorsMax: 1_000,
  /** Names with a personal key; more are rejected `TOO_MANY_USERS`. */
  personalKeysMax: 100_000,
  /** The value that replaces `personalKeysMax` before ledger version 16. */
  smallPersonalKeysMax: 10_000,
  /** Replaced and removed personal keys that are remembered. The oldest is forgotten first, and stays denied. */
  formerPersonalKeysMax: 200_000,
  /** The value that replaces `formerPersonalKeysMax` before ledger version 16. */
  smallFormerPersonalKeysMax: 20_000,
  /** The most names that one command may give a personal key, or remove. */
  usersPerCommandMax: 500,
  /** Sign-ins at one time; one more is rejected `TOO_MANY_SIGN_INS`. */
  signInsMax: 2_000,
  /** Sign-ins of one person at one time; one more ends the person's oldest. */
  signInsPerPersonMax: 10,
  /** The maximum number of tokens of sign-ins that are remembered until they expire. The oldest is forgotten first. */
  usedTokensMax: 4_000,
  /** The maximum length of an identity provider's id of a person (OpenID Connect Core, section 2). */
  subjectCharsMax: 255,
  /** Notices that are acknowledged at one time; one more is rejected `TOO_MANY_ACKNOWLEDGEMENTS`. */
  acknowledgementsMax: 200,
  /** The maximum length of the id of an acknowledged notice. */
  noticeIdCharsMax: 512,
  /** Members of all directory groups together, disabled accounts included; more are rejected `TOO_MANY_MEMBERS`. */
  directoryMembersMax: 500_000,
  /** The most members that one command may set, and the most that it may remove: about a millisecond of work. */
  membersPerCommandMax: 500,
  /** The maximum number of features that one checkout may name. */
  featuresPerCheckoutMax: 32,
  /** Milliseconds that a checkout may wait in the queue: a day. */
  waitMsMax: 86_400_000,
  /** The maximum length of a user, host, feature, version or grant id. */
  nameCharsMax: 128,
  /** The maximum length of a note, such as the operator's note on a revoke. */
  noteCharsMax: 256,
  /** The maximum number of recorded fields of an administrative action. Each text in them may be as long as a note. */
  actionFieldsMax: 16,
  /** The maximum number of items in a list in an action's fields. */
  actionItemsMax: 20,
  /** The maximum length of an incident's text. */
  incidentCharsMax: 1000,
  /** The maximum number of license files besides the first. */
  otherLicensesMax: 31,
  /**
   * Remembered ids of superseded licenses. This is more than one license set can name. The oldest is forgotten first.
   */
  supersededMax: 4096,
  /**
   * The maximum number of hashes of earlier sets of licenses that are remembered. Beyond it the oldest is forgotten.
   */
  formerLicensesMax: 256,
  /** The highest epoch or sequence number that is taken from a client after a recovery, so that neither overflows. */
  lostNumberMax: 2 ** 40,
  /** The maximum length of the first license text in a command, and also of all other texts together. */
  licenseCharsMax: licenseLimits.textBytesMax,
  /** The value that replaces `licenseCharsMax` before ledger version 5. */
  smallLicenseCharsMax: 262_144,
  /** The maximum number of features in one license before ledger version 5. */
  smallLicenseFeaturesMax: 1000,
  /**
   * The shortest lease, ms. Shorter leases in a license are raised to it unless `allowShortLeases` is set
   * (guarantee L1 Lease).
   */
  leaseMsMin: 10_000,
  /** For how much running time a step that servers follow at their start is provisional (guarantee T2). */
  provisionalStepMs: 600_000,
  /** The longest step of license time that servers follow without an administrator. */
  followedStepMsMax: 35 * 86_400_000,
  /** Clocks that differ by at most this agree. */
  clockToleranceMs: 60_000,
  /** Steps of license time that are remembered. The shortest is forgotten first, and counts with an earlier one. */
  timeStepsMax: 64,
  /** Borrows that expired after a step, and are remembered for a reset. The one that ends first is forgotten first. */
  lapsedBorrowsMax: 100_000,
  /** Meters of past periods that are kept for a reset. The oldest is deleted first. */
  pastMetersMax: 100_000,
  /** The maximum lease extension under peak load. */
  leaseExtensionMsMax: 600_000,
} as const;

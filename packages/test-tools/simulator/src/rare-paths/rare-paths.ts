import { commandPaths } from './command-paths.ts';

/**
 * Rare paths that are prone to bugs. Each is recognised by what servers, clients and disks do, so the product needs no
 * hook. A path that many seeds never reach is a failure of the workload.
 */
const namedPaths = {
  snapshotInPartition: 'a snapshot was installed while links were cut',
  deposedInFlight: 'a leader was deposed with entries in flight',
  twoInControl: 'a deposed leader believed for a while that it still leads',
  voteSplit: 'two servers voted for themselves in one term',
  entriesOverwritten: 'entries that were never committed were replaced by those of another leader',
  transferAborted: 'a leadership transfer failed',
  failback: 'leadership went back to a better rank',
  movedAway: 'a drained server, or one with an alarm, transferred leadership',
  tornTail: 'a crash lost part of a write',
  diskFullInControl: 'the disk of the leader was full',
  wipedRefilled: 'a server whose disk was wiped caught up',
  rollbackRecognised: 'a server noticed that its disk was rolled back',
  damageFound: 'a server found its log damaged',
  repaired: 'an operator had a server repaired in place',
  readmitted: 'a server that had lost its data got its vote back',
  exchanged: 'a machine with another identity took the place of a server, and has its vote',
  configurationReverted:
    'a configuration was in force at a server and then taken back, by a crash or by another leader',
  resumeByATick: 'a resume came less than one round before the hold had passed',
  reclaimBesideResume: 'a session was resumed while its reclaim was in flight',
  holdExtended: 'holds outlasted a stall of the leader',
  reclaimedWhileAway: 'a client came back and was told that its grant was reclaimed',
  crashReclaimed:
    'the seats of a killed process were freed for another one of its machine, before their hold had passed',
  livingProcessChecked: 'the leader asked about a process that had lost its connection, and was alive',
  lostThenResumed: 'a lease ran out and the grant still existed',
  endingSettled: 'a revoked grant ended since its hold had passed, not by its client',
  severalTaken: 'a checkout took seats of several features at once',
  partTaken: 'a checkout took fewer seats than it asked for',
  holderRemoved: 'all grants of a holder were taken from it',
  partFromQueue: 'a place in the queue was served with fewer seats than it asked for',
  overdrawn: 'a seat above the count was taken',
  shareJoined: 'a checkout shared the seats of another',
  suiteShared: 'one seat of a suite served two features',
  tokensTaken: 'a checkout took tokens',
  coveredFromQueue: 'a queued checkout was served by a suite, or with tokens',
  packageTaken: 'a seat was taken that a package had brought',
  lingered: 'seats lingered until their time was over',
  lingerTaken: 'seats that lingered were taken again by their holder',
  graceTaken: 'a seat was taken in the days of grace',
  endedByTime: "a grant ended with its feature's licensed period",
  notStarted: 'a checkout came before the licensed period',
  expired: 'a checkout came after the licensed period',
  notCovered: 'a checkout was of a release that maintenance does not cover',
  disconnected: 'a grant ended with the connection of its client',
  endedIdle: 'a client was told that its grant was idle for too long',
  setInstalled: 'a license of two files came into force',
  reloadTried: 'an operator asked what a reload would change',
  policyTried: 'an operator asked what a policy would change',
  policyRefused: 'a policy that contradicts itself or the license was refused',
  policyBesideGrants: 'a policy came into force while seats were held',
  policyBelowUse: 'a policy set a limit below the seats in use',
  policyExplained: 'an operator asked how the policy applies to a user',
  checkoutExplained: 'an operator asked for the forecast of a checkout',
  excluded: 'an exclude rule denied a checkout',
  notIncluded: 'an include list denied a checkout',
  excludedFromQueue: 'a queued checkout was denied by a new policy',
  maxReached: 'a limit of a policy was reached',
  limitAwaited: 'a checkout waited for a limit of a policy',
  admitted: 'a checkout joined the queue after its wait for a limit',
  reserved: 'the last seats were reserved for others',
  reservationUsed: 'a seat was taken that was reserved for its holder',
  priorityServed: 'a place in the queue was served before one that was older',
  ruledByAddress: 'a checkout was denied by a rule for its address',
  ruledByDisplay: 'a checkout was denied by a rule for its display',
  ruledByProject: 'a checkout was denied by a rule for its project',
  ruledByProduct: 'a checkout was denied by a rule for its product',
  ruledByGroup: 'a checkout was denied by a rule for a group of users',
  ruledByHostGroup: 'a checkout was denied by a rule for a group of hosts',
  notNamed: 'a checkout was denied since each seat has another user',
  versionMoved: 'a reload moved seats in use to another version',
  seatChanged: 'a named seat went to another user',
  seatLeft: 'a named seat went to another user while the one before had it in use',
  changesUsed: 'a named seat was free, and no change was left',
  borrowed: 'seats were borrowed',
  borrowLimited: 'a borrow exceeded a limit',
  borrowReturned: 'a borrow was given back',
  borrowRanOut: 'a borrow ran out while it was in use',
  borrowClockBack: 'the clock was set back where a borrow was in use',
  borrowerDied: 'a process died while it borrowed or gave back',
  borrowAskedAgain: 'a borrow was asked for again and was the same',
  borrowExpired: 'borrowed seats came free without a return',
  drawn: 'a checkout drew seats from a booking',
  bookedFromQueue: 'a booking was served from the queue',
  reservationRecounted: 'a sync of the directory changed how many reserved seats are unused',
  bookingRecounted: 'a sync changed the groups of a user who had booked seats',
  queueRecounted: 'a sync changed the groups of a user who waited in a queue',
  recountedAfterFailover: 'a sync changed the groups of a user whose seat was granted in an earlier term',
  excludedBySync: 'a sync denied a queued checkout',
  tokenReplayed: 'the token of a sign-in was refused the second time',
  consumed: 'units of a metered feature were used',
  usedUp: 'too few units of a metered feature were left',
  consumptionRepeated: 'a consumption was asked for again and cost nothing more',
  consumptionGivenBack: 'a client gave back units whose answer it had not received',
  queueHandedOver: 'a seat went to a place in the queue that was taken under another server',
  repeatAfterFailover: 'a checkout was repeated after a failover and got the same grant',
  superseded: 'a superseded connection was refused',
  relayed: 'a client was served through a stand-by',
  relayLost: 'the leader changed, or the route to it broke, while a stand-by relayed',
  oldFramesLate: 'frames of a replaced connection arrived after those of the new one',
  powerCycled: 'a session was resumed after all servers were down at once',
  aloneResumed: 'a session was resumed at a single server that was restarted',
  openedAfterHold: 'checkouts opened only after one longest hold',
  licenseBelowUse: 'a new license had fewer seats than were in use',
  licenseCaughtUp: 'a server learned of a reload late',
  leapPending: 'license time would have leapt, and waited',
  leapAccepted: 'an operator accepted the leap',
  steppedAtStart: 'servers followed their clocks from their first command',
  stepUndone: 'the clocks returned, and the servers undid their step',
  timeReset: 'an operator set license time back',
} as const;

/** The description of each rare path. */
export const rarePaths: typeof namedPaths & typeof commandPaths = { ...namedPaths, ...commandPaths };

/** One of {@link rarePaths}. */
export type RarePath = keyof typeof rarePaths;

/** This many seeds must reach every rare path, or the workload is too weak. About one seed in 150 reaches the rarest. */
export const seedsForAllPaths = 1_000;

/** Counts how often each rare path was reached. */
export class Coverage {
  readonly #counts = new Map<RarePath, number>();

  /** Counts that `path` was reached. */
  sometimes(path: RarePath): void {
    this.#counts.set(path, (this.#counts.get(path) ?? 0) + 1);
  }

  get counts(): ReadonlyMap<RarePath, number> {
    return this.#counts;
  }
}

/** Rare paths that were never reached. */
export function unreached(counts: Readonly<Record<string, number>>): readonly RarePath[] {
  return (Object.keys(rarePaths) as RarePath[]).filter((path) => (counts[path] ?? 0) === 0);
}

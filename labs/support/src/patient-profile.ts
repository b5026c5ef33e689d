/**
 * The `profile` of real servers in tests. With these election timeouts a leader survives a busy machine. They are below
 * the 10 s for which a client waits for a leader. The round is that of `lan`, and the first election, a handover, a
 * failback and the failover after a kill don't wait for a timeout, so they are as fast as with `lan`.
 *
 * A test sets `profile: 'lan'` if it waits for a timeout: it pauses or cuts off a leader, leaves a leader without a
 * quorum, or slows a disk. So does a measurement.
 */
export const patientProfile = { round: '100ms', electionTimeoutMin: '5s', electionTimeoutMax: '6s' } as const;

/** The options of `lic triad` that set {@link patientProfile}. A later `--set` replaces it. */
export const patientOptions = ['--set', `profile=${JSON.stringify(patientProfile)}`] as const;

/** The profile for tests on a busy machine that wait for an election, or whose clients should repeat requests late. */
export const slowProfile = { round: '400ms', electionTimeoutMin: '2s', electionTimeoutMax: '4s' } as const;

/** The {@link slowProfile} as the value of `--set`. */
export const slowProfileSetting = `profile=${JSON.stringify(slowProfile)}`;

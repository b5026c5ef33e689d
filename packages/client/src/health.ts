import { errorCode, errorMessage, isLicError, type LicError } from '@lic/interfaces';

/**
 * The state of a client's {@link Health}.
 *
 * - `connecting`: the client is looking for its first source of seats.
 * - `available`: it is connected to the leader, or has a valid license that needs no servers.
 * - `reconnecting`: it lost the leader less than 10 s ago, as in a failover. Calls wait for the next leader.
 * - `unavailable`: it has had no leader for 10 s, or can't use any of its sources. It keeps trying.
 * - `closed`: the client was closed.
 */
export type HealthState = 'connecting' | 'available' | 'reconnecting' | 'unavailable' | 'closed';

/** Whether a client can ask for seats. It does not say whether seats are free. */
export interface Health {
  /** The answer for a readiness probe: true in the states `available` and `reconnecting`. */
  readonly ready: boolean;
  /** The client's state. */
  readonly state: HealthState;
  /** The leader's name, while the client is connected to it. */
  readonly server?: string;
  /** In the state `unavailable`, the error that a checkout would get, such as `NO_SERVER` or `NO_QUORUM`. */
  readonly error?: Pick<LicError, 'code' | 'message' | 'details'>;
}

export function healthOf(state: HealthState, facts: Pick<Health, 'server' | 'error'> = {}): Health {
  return { ready: state === 'available' || state === 'reconnecting', state, ...facts };
}

/** The health of a client whose sources have failed with this error. */
export function unavailableHealth(error: unknown): Health {
  const details = isLicError(error) ? error.details : {};
  return healthOf('unavailable', { error: { code: errorCode(error), message: errorMessage(error), details } });
}

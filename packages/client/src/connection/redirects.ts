import type { Access } from '@lic/core/internal';
import type { LicError } from '@lic/interfaces';

/** Where a client's servers are. */
export interface Destination {
  readonly addresses: readonly string[];
  /** What each hello proves. Undefined for a customer's own servers. */
  readonly access: Access | undefined;
}

/** A client whose servers may move, as those of a hosted key do. */
export interface Redirectable {
  /** Dials these addresses from now on. A working connection is kept, and pending calls and held seats follow. */
  redirect(destination: Destination): void;
  /** Sets the function that is called every second while a seat is lost. The old servers may be dead or silent. */
  pollWhileLost(poll: () => void): void;
  /** Sets the function that words a checkin's `NO_SERVER`. A product calls `checkin` on the grant, past any source. */
  explainCheckins(explain: (outage: LicError) => LicError): void;
}

/** The internal side of each client of servers, for the client that has several sources. */
export const redirects = new WeakMap<object, Redirectable>();

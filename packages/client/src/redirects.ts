import type { Access } from '@lic/core/internal';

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
  /** Sets the function that is called when the client begins or ceases to have a lost seat. */
  onLost(listener: (isLost: boolean) => void): void;
}

/** The internal side of each client of servers, for the client that has several sources. */
export const redirects = new WeakMap<object, Redirectable>();

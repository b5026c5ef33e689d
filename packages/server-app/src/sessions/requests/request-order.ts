/**
 * Keeps a session's requests in order while one of them waits, since the ledger refuses a sequence number that skips
 * one.
 */
export class RequestOrder {
  /** For each session with waiting requests: the wait of the newest one. */
  readonly #newest = new Map<string, Promise<unknown>>();

  /**
   * Returns a request's wait for `ready` and for the session's earlier requests; undefined if it need not wait. The
   * caller awaits it immediately. Then it calls `leave` and proposes, without another `await`, or the next request
   * overtakes.
   */
  enter(session: string, ready: Promise<void> | undefined): Promise<unknown> | undefined {
    const earlier = this.#newest.get(session);
    if (earlier === undefined && ready === undefined) return undefined;
    const wait = Promise.all([earlier, ready]);
    this.#newest.set(session, wait);
    return wait;
  }

  leave(session: string, wait: Promise<unknown>): void {
    if (this.#newest.get(session) === wait) this.#newest.delete(session);
  }
}

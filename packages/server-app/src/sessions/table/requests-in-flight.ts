/** Counts each session's requests and resumes that are proposed, and not yet answered. */
export class RequestsInFlight {
  readonly #counts = new Map<string, number>();

  has(session: string): boolean {
    return this.#counts.has(session);
  }

  began(session: string): void {
    this.#counts.set(session, (this.#counts.get(session) ?? 0) + 1);
  }

  ended(session: string): void {
    const left = (this.#counts.get(session) ?? 0) - 1;
    if (left > 0) this.#counts.set(session, left);
    else this.#counts.delete(session);
  }
}

import { limits } from '@lic/overload';

/** Matches the answers that bind a session. Quotes inside a JSON string are escaped, so no text can imitate them. */
const bindsSession = /"t":"(?:granted|queued|resumed)"/;

/**
 * The messages that a relayed client with a session may have unanswered before the standby's rate limit applies. The
 * leader delays denials, and the standby must not make the client's checkins wait for them.
 */
export class RelayWindow {
  /** Undefined until the leader has bound a session. */
  #free: number | undefined;

  /** Counts a message of the client, if the window has room. Returns whether it did. */
  take(): boolean {
    if (this.#free === undefined || this.#free === 0) return false;
    this.#free--;
    return true;
  }

  /** Counts a message of the leader. Returns whether it has made room for another message. */
  release(text: string): boolean {
    const { unansweredMax } = limits.relays;
    if (this.#free === undefined && bindsSession.test(text)) this.#free = unansweredMax;
    if (this.#free === undefined || this.#free === unansweredMax) return false;
    this.#free++;
    return true;
  }
}

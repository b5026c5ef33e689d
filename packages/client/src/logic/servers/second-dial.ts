import type { Entropy } from '../entropy.ts';
import type { LinkId } from '../inputs.ts';
import type { Endpoint } from './address-book.ts';

/** The jitter makes a pause longer by up to this fraction. */
const jitterFraction = 1 / 4;

interface Pauses {
  /** The first pause, ms. */
  readonly handshakeWaitMs: number;
  /** The longest time between two dials of an address, ms. */
  readonly redialMsMax: number;
}

const lastDialMs = ({ dialledMs, secondDialledMs }: Endpoint): number => Math.max(dialledMs, secondDialledMs);

/**
 * Decides when to dial an address again that has accepted a connection and sends no welcome (guarantee F4 Finding
 * control). The address may be a proxy that has passed the connection to a frozen server. It may also be a busy server,
 * so the first connection keeps its place in that server's queue, a client has only one second dial at a time, and the
 * pauses double (guarantee B4 Gradual reconnects).
 */
export class SecondDial {
  pending: { readonly link: LinkId; readonly endpoint: Endpoint; readonly dialledMs: number } | undefined;
  readonly #entropy: Entropy;
  #count = 0;
  #dialledMs = -Infinity;
  /** Whether the next pause is the shortest, however many addresses are silent. */
  #isHurried = false;
  /** The next pause's jitter. It is generated only when the base pause is over, which most searches never reach. */
  #jitter: number | undefined;

  constructor(entropy: Entropy) {
    this.#entropy = entropy;
  }

  /** When the next second dial is due, monotonic ms. `silent` lists the addresses that have sent no welcome yet. */
  dueMs(silent: readonly Endpoint[], { handshakeWaitMs, redialMsMax }: Pauses): number {
    if (silent.length === 0) return Infinity;
    const acceptTimesMs = silent.map(({ acceptedMs }) => acceptedMs ?? -Infinity);
    const sinceMs = Math.max(this.#dialledMs, ...acceptTimesMs);
    const doublings = this.#isHurried ? 0 : silent.length - 1 + this.#count;
    const backoffMs = handshakeWaitMs * 2 ** doublings * (1 + (this.#jitter ?? 0));
    // A new dial of one address restarts the pause, but must not delay the other addresses beyond their limit.
    const turnBeganMs = Math.max(this.#dialledMs, Math.min(...acceptTimesMs));
    return Math.min(sinceMs + backoffMs, turnBeganMs + redialMsMax / silent.length);
  }

  /** The address to dial now, if one is due. It is the one that has waited longest. */
  takeDue(silent: readonly Endpoint[], pauses: Pauses, nowMs: number): Endpoint | undefined {
    if (nowMs < this.dueMs(silent, pauses)) return undefined;
    this.#jitter ??= jitterFraction * this.#entropy.fraction();
    if (nowMs < this.dueMs(silent, pauses)) return undefined;
    this.#jitter = undefined;
    this.#isHurried = false;
    this.#dialledMs = nowMs;
    this.#count++;
    const endpoint = silent.reduce((oldest, one) => (lastDialMs(one) < lastDialMs(oldest) ? one : oldest));
    endpoint.secondDialledMs = nowMs;
    return endpoint;
  }

  /** Undoes the doubling by earlier second dials. A new call hurries the next one, since it may be on another network. */
  resetBackoff(isHurried = false): void {
    this.#count = 0;
    this.#isHurried = isHurried;
  }
}

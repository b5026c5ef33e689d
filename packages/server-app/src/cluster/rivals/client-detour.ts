import type { ClientMessage } from '@lic/protocol';
import type { ClientLink } from '../../edge/clients/client-link.ts';
import { isOverHttp } from '../../edge/clients/over-http.ts';
import { errorReply } from '../../edge/clients/refusals.ts';
import type { ServerContext } from '../replica/context.ts';

export interface ClientDetourParts extends Pick<ServerContext, 'runtime' | 'timing' | 'ledger'> {
  /** Announces the leader to a client. */
  readonly announce: (link: ClientLink) => void;
}

/** A client has this many rounds to find the instance that grants. */
const searchRounds = 10;
/** A connection is sent away at most once in this many rounds. */
const everyRounds = 100;

/**
 * Lets new clients of a yielding instance find the instance that grants (guarantee M9 One instance
 * grants). A client stays with the first leader that it reaches, so its first request is refused, and it tries its
 * other addresses. If the client is still connected when the leader is announced, its request is denied.
 */
export class ClientDetour {
  readonly #parts: ClientDetourParts;
  readonly #sentAwayMs = new WeakMap<ClientLink, number>();

  constructor(parts: ClientDetourParts) {
    this.#parts = parts;
  }

  /** Returns true if it has refused the message. */
  refuses(link: ClientLink, message: ClientMessage): boolean {
    const { runtime, timing, ledger, announce } = this.#parts;
    // Clients that ask for relays know several servers. An HTTP caller has no connection to wait on.
    if (!('opening' in message) || !link.mayBeRelayed || !ledger.summary().isYielding || isOverHttp(link)) return false;
    const nowMs = runtime.monotonic();
    if (nowMs - (this.#sentAwayMs.get(link) ?? -Infinity) < everyRounds * timing.roundMs) return false;
    this.#sentAwayMs.set(link, nowMs);
    const text = 'Another instance is serving this license (OTHER_INSTANCE). Try the other servers.';
    link.send(errorReply('NOT_IN_CONTROL', text, { id: message.id, control: null }));
    runtime.setTimer(searchRounds * timing.roundMs, () => announce(link), { keepAlive: false });
    return true;
  }
}

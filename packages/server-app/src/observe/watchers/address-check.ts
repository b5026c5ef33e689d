import { errorCode, lookupFailureOf, type PeerId, type Transport } from '@lic/interfaces';
import * as z from 'zod';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { schemeOf } from '../../cluster/roster/listening.ts';

type Parts = Pick<ServerContext, 'runtime' | 'peers' | 'calls' | 'roster'> & {
  readonly transports: readonly Transport[];
};

/** How long a result is cached, ms: `open` if all addresses accepted a connection, `closed` if one did not. */
const keptMs = { open: 60_000, closed: 5_000 } as const;
/** How long a report waits for a dial, ms. The result of a slower dial goes into a later report. */
const waitMs = 300;

interface Check {
  /** The server's process and its addresses: the result is for these only. */
  readonly subject: string;
  closed: readonly string[];
  untilMs: number;
  settled: Promise<void>;
}

/**
 * Dials the addresses that clients are given for a server. A peer link says nothing about these addresses, since that
 * server may have opened the link itself.
 */
export class AddressCheck {
  readonly #parts: Parts;
  readonly #checks = new Map<PeerId, Check>();

  constructor(parts: Parts) {
    this.#parts = parts;
    parts.calls.handle('status.dialBack', (_params, from) => this.#seenFromHere(from));
  }

  /** The addresses of a running server at which nothing listens. Never rejects. */
  async closed(id: PeerId): Promise<readonly string[]> {
    const { peers, calls } = this.#parts;
    if (id !== peers.self) return peers.isUp(id) ? this.#seenFromHere(id) : [];
    if (peers.peers().length === 0) return this.#seenFromHere(id);
    // A machine may resolve its own name in another way than all others do.
    const checker = peers.peers().find((peer) => peers.isUp(peer));
    const answer = checker && (await calls.call(checker, 'status.dialBack', null, 2 * waitMs).catch(() => []));
    return z.array(z.string()).safeParse(answer).data ?? [];
  }

  async #seenFromHere(id: PeerId): Promise<readonly string[]> {
    const { runtime, peers, roster } = this.#parts;
    const addresses = roster.find(id)?.addresses ?? [];
    const subject = [peers.bootIdOf(id), ...addresses].join(' ');
    const known = this.#checks.get(id);
    const check: Check =
      known?.subject === subject ? known : { subject, closed: [], untilMs: -Infinity, settled: Promise.resolve() };
    this.#checks.set(id, check);
    if (runtime.monotonic() >= check.untilMs) {
      const waited = new Promise<void>((resolve) => void runtime.setTimer(waitMs, resolve, { keepAlive: false }));
      check.settled = Promise.race([this.#renew(check, addresses), waited]);
    }
    await check.settled;
    return check.closed;
  }

  async #renew(check: Check, addresses: readonly string[]): Promise<void> {
    check.untilMs = Infinity;
    const failures = await Promise.all(addresses.map((address) => this.#dial(address)));
    // Servers need a route only to the first address, and a timeout may be that of a busy server.
    check.closed = addresses.filter(
      (_, at) => failures[at] === 'DIAL_REFUSED' || (at === 0 && failures[at] === 'DIAL_FAILED'),
    );
    check.untilMs = this.#parts.runtime.monotonic() + (check.closed.length === 0 ? keptMs.open : keptMs.closed);
  }

  /** Resolves to the code of the failure, if the connection was not even accepted. */
  async #dial(address: string): Promise<string | undefined> {
    const transport = this.#parts.transports.find(({ schemes }) => schemes.includes(schemeOf(address)));
    let isAccepted = false;
    const onAccepted = (): void => {
      isAccepted = true;
    };
    try {
      const connection = await transport?.dial(address, { takesAnyCertificate: true, isPeer: true, onAccepted });
      connection?.close();
      return undefined;
    } catch (error) {
      // A failure of this machine's resolver says nothing about the address.
      return isAccepted || lookupFailureOf(error) === 'resolver-failed' ? undefined : errorCode(error);
    }
  }
}

import { errorCode, lookupFailureOf, type PeerId, type Transport } from '@lic/interfaces';
import * as z from 'zod';
import { type LinkFailure, linkFailureOf } from '../../cluster/peers/link-failure.ts';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { type ReportedFailure, reportedFailureSchema } from '../../cluster/replica/server-facts.ts';
import { schemeOf } from '../../cluster/roster/listening.ts';

type Parts = Pick<ServerContext, 'runtime' | 'peers' | 'calls' | 'roster'> & {
  readonly transports: readonly Transport[];
};

/** How long a result is cached, ms: `open` if all addresses accepted a connection, `closed` if one did not. */
const keptMs = { open: 60_000, closed: 5_000 } as const;
/** How long a report waits for a dial, ms. The result of a slower dial goes into a later report. */
const waitMs = 300;

/** What new connections to a running server meet. */
export interface AddressFindings {
  /** Its addresses at which nothing listens. */
  readonly closed: readonly string[];
  /** Set if no address takes a connection, and the certificate at one is refused. */
  readonly refusal?: ReportedFailure | undefined;
}

const nothingFound: AddressFindings = { closed: [] };
/** Servers up to 0.4.0 send and read only the closed addresses. */
const findingsSchema = z.union([
  z.object({ closed: z.array(z.string()), refusal: reportedFailureSchema.optional() }),
  z.array(z.string()).transform((closed) => ({ closed })),
]);

/** The outcome of a failed dial. `code` is undefined if the failure does not show that the address is closed. */
interface FailedDial {
  readonly code: string | undefined;
  readonly failure: LinkFailure;
}

interface Check {
  /** The server's process and its addresses: the result is for these only. */
  readonly subject: string;
  found: AddressFindings;
  untilMs: number;
  settled: Promise<void>;
}

/**
 * Dials the addresses that clients are given for a server. A peer link says nothing about these addresses, since that
 * server may have opened the link itself, and a link outlasts the certificates that it was made with.
 */
export class AddressCheck {
  readonly #parts: Parts;
  readonly #checks = new Map<PeerId, Check>();

  constructor(parts: Parts) {
    this.#parts = parts;
    parts.calls.handle('status.dialBack', async (params, from) => {
      const found = await this.#seenFromHere(from);
      return params === null ? found.closed : found;
    });
  }

  /** Never rejects. */
  async check(id: PeerId): Promise<AddressFindings> {
    const { peers, calls } = this.#parts;
    if (id !== peers.self) return peers.isUp(id) ? this.#seenFromHere(id) : nothingFound;
    if (peers.peers().length === 0) return { closed: (await this.#seenFromHere(id)).closed };
    // A machine may resolve its own name in another way than all others do.
    const checker = peers.peers().find((peer) => peers.isUp(peer));
    const answer = checker && (await calls.call(checker, 'status.dialBack', {}, 2 * waitMs).catch(() => []));
    return findingsSchema.safeParse(answer).data ?? nothingFound;
  }

  async #seenFromHere(id: PeerId): Promise<AddressFindings> {
    const { runtime, peers, roster } = this.#parts;
    const addresses = roster.find(id)?.addresses ?? [];
    const subject = [peers.bootIdOf(id), ...addresses].join(' ');
    const known = this.#checks.get(id);
    const check: Check =
      known?.subject === subject
        ? known
        : { subject, found: nothingFound, untilMs: -Infinity, settled: Promise.resolve() };
    this.#checks.set(id, check);
    if (runtime.monotonic() >= check.untilMs) {
      const waited = new Promise<void>((resolve) => void runtime.setTimer(waitMs, resolve, { keepAlive: false }));
      check.settled = Promise.race([this.#renew(check, addresses), waited]);
    }
    await check.settled;
    return check.found;
  }

  async #renew(check: Check, addresses: readonly string[]): Promise<void> {
    check.untilMs = Infinity;
    const failures = await Promise.all(addresses.map((address) => this.#dial(address)));
    // Servers need a route only to the first address, and a timeout may be that of a busy server.
    const closed = addresses.filter(
      (_, at) => failures[at]?.code === 'DIAL_REFUSED' || (at === 0 && failures[at]?.code === 'DIAL_FAILED'),
    );
    const refused = failures.find((one) => one?.failure.reason === 'certificate');
    const refusal = failures.includes(undefined) ? undefined : refused?.failure;
    check.found = { closed, refusal };
    const isOpen = closed.length === 0 && refusal === undefined;
    check.untilMs = this.#parts.runtime.monotonic() + (isOpen ? keptMs.open : keptMs.closed);
  }

  /** Resolves to undefined if the connection was made. */
  async #dial(address: string): Promise<FailedDial | undefined> {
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
      const code = isAccepted || lookupFailureOf(error) === 'resolver-failed' ? undefined : errorCode(error);
      return { code, failure: linkFailureOf(error, address, { isAccepted, isConnected: false }) };
    }
  }
}

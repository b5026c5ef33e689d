import type { PeerId, Timer } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import * as z from 'zod';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { type PathFacts, type ReportedFailure, reportedFailureSchema } from '../../cluster/replica/server-facts.ts';
import { type Dial, dialAddress, probeFirst, type VisitParts } from './address-visits.ts';
import { PathHistory } from './path-history.ts';

type Parts = Pick<ServerContext, 'runtime' | 'peers' | 'calls' | 'roster'> & Pick<VisitParts, 'transports'>;

/** The pause between two checks of a server, ms: `healthy` if the last check has met no fault. */
const pauseMs = { healthy: 15_000, inDoubt: 5_000 } as const;
/** How long a report waits for a dial, ms. The result of a slower dial goes into a later report. */
const waitMs = 300;

/** The refusals that new connections to a running server meet. */
export interface AddressFindings {
  /** Its addresses that refuse connections. */
  readonly closed: readonly string[];
  /** Set if no address takes a connection, and the certificate at one is refused. */
  readonly refusal?: ReportedFailure | undefined;
}

const nothingFound: AddressFindings = { closed: [] };
const findingsSchema = z.object({ closed: z.array(z.string()), refusal: reportedFailureSchema.optional() });

/** The repeated check of one process of a server. */
interface Check {
  /** The server's process and its addresses: the result is for these only. */
  readonly subject: string;
  readonly addresses: readonly string[];
  readonly ending: AbortController;
  found: AddressFindings;
  /** Resolves when the first dials have ended, or a report has waited long enough for them. */
  settled?: Promise<void>;
  next?: Timer;
}

/**
 * Connects anew to the addresses that clients are given for each running server, again and again (guarantee F8 In
 * sync). A link says nothing about new connections: the other server may have opened it, it outlasts certificates and
 * the rules of firewalls, and it may never have carried a large message.
 */
export class AddressCheck {
  readonly #parts: Parts;
  readonly #checks = new Map<PeerId, Check>();
  readonly #histories = new Map<PeerId, PathHistory>();
  #isStopped = false;

  constructor(parts: Parts) {
    this.#parts = parts;
    const { calls, peers } = parts;
    calls.handle('status.dialBack', (_params, from) => this.#seenFromHere(from));
    peers.onChange(() => this.start());
  }

  /** Begins the checks of the peers that have none. */
  start(): void {
    for (const peer of this.#parts.peers.peers()) this.#checkOf(peer);
  }

  stop(): void {
    this.#isStopped = true;
    for (const id of this.#checks.keys()) this.#end(id);
  }

  /** What the repeated checks have shown about the paths to the running servers. */
  paths(): PathFacts[] {
    const running = [...this.#histories].filter(([peer]) => this.#mayBeRunning(peer));
    return running.map(([peer, { findings }]) => ({ peer, ...findings }));
  }

  /** The refusals at a server's addresses, for a report. Never rejects. */
  async check(id: PeerId): Promise<AddressFindings> {
    const { peers, calls } = this.#parts;
    if (id !== peers.self) return this.#seenFromHere(id);
    if (peers.peers().length === 0) return { closed: (await this.#seenFromHere(id)).closed };
    // A machine may resolve its own name in another way than all others do.
    const checker = peers.peers().find((peer) => peers.isUp(peer));
    // A server of 1.1.0 answers in another form if the parameters are null.
    const answer = checker && (await calls.call(checker, 'status.dialBack', {}, 2 * waitMs).catch(() => undefined));
    return findingsSchema.safeParse(answer).data ?? nothingFound;
  }

  async #seenFromHere(id: PeerId): Promise<AddressFindings> {
    const { peers } = this.#parts;
    if (id !== peers.self && !peers.isUp(id)) return nothingFound;
    const check = this.#checkOf(id);
    await check?.settled;
    return check?.found ?? nothingFound;
  }

  /** Returns the server's check, which begins anew for another process or other addresses. A removed server has none. */
  #checkOf(id: PeerId): Check | undefined {
    const { peers, roster } = this.#parts;
    const addresses = roster.find(id)?.addresses ?? [];
    const subject = [peers.bootIdOf(id), ...addresses].join(' ');
    const known = this.#checks.get(id);
    const isWanted = !this.#isStopped && (id === peers.self || peers.peers().includes(id));
    if (isWanted && known?.subject === subject) return known;
    this.#end(id);
    if (!isWanted) return undefined;
    const check: Check = { subject, addresses, ending: new AbortController(), found: nothingFound };
    this.#checks.set(id, check);
    void this.#run(id, check);
    return check;
  }

  #end(id: PeerId): void {
    const check = this.#checks.get(id);
    check?.next?.cancel();
    check?.ending.abort();
    this.#checks.delete(id);
  }

  /** Checks a server once, and sets the timer for the next time. */
  async #run(id: PeerId, check: Check): Promise<void> {
    const { runtime, peers } = this.#parts;
    const parts = { ...this.#parts, signal: check.ending.signal };
    const dials = this.#mayBeRunning(id) ? check.addresses.map((address) => dialAddress(parts, address)) : [];
    const dialled = Promise.all(dials).then((outcomes) => {
      check.found = refusalsOf(outcomes);
    });
    check.settled ??= Promise.race([dialled, this.#wait()]);
    const [visits] = await Promise.all([probeFirst(parts, id, dials), dialled]);
    if (parts.signal.aborted) return;

    const history = this.#histories.get(id) ?? new PathHistory();
    this.#histories.set(id, history);
    history.add(visits, peers.isHeard(id) ? 'heard' : 'silent');
    const isRefused = check.found.closed.length > 0 || check.found.refusal !== undefined;
    const isInDoubt = history.isInDoubt || isRefused || dials.length === 0;
    const again = (): void => {
      if (this.#checkOf(id) === check) void this.#run(id, check);
    };
    check.next = runtime.setTimer(isInDoubt ? pauseMs.inDoubt : pauseMs.healthy, again, { keepAlive: false });
  }

  /** A server without a link may run too, if its machine accepts connections whose handshakes then stall. */
  #mayBeRunning(id: PeerId): boolean {
    const { peers } = this.#parts;
    return id === peers.self || peers.isUp(id) || peers.failureOf(id)?.reason === 'silent';
  }

  #wait(): Promise<void> {
    return sleep(this.#parts.runtime, waitMs, { keepAlive: false });
  }
}

function refusalsOf(dials: readonly Dial[]): AddressFindings {
  // Servers need a route only to the first address.
  const closed = dials.filter(({ code }, at) => code === 'DIAL_REFUSED' || (at === 0 && code === 'DIAL_FAILED'));
  const failures = dials.map(({ failure }) => failure);
  const refusal = failures.includes(undefined) ? undefined : failures.find((one) => one?.reason === 'certificate');
  return { closed: closed.map(({ address }) => address), refusal };
}

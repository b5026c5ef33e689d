import type { Me, StatusEvent } from '@lic/http-api/internal';
import { errorCode, errorMessage, isLicError, LicError, type Runtime, type Timer } from '@lic/interfaces';
import type { ControlRequest } from '@lic/protocol';
import { batch, computed, signal } from '@preact/signals';
import type { OutcomeOf } from './admin-results.ts';
import { Endpoint, type Fetch } from './endpoint.ts';
import { isBetweenLeaders } from './handover.ts';
import { withChangedPools } from './pools.ts';

export const connectionLimits = {
  /** A server sends a keep-alive every second, and counts as lost after this long without one. */
  silenceMs: 6_000,
  /** A server without a quorum may be the only one that is cut off, so the others are asked after this time. */
  withoutQuorumMs: 5_000,
  /** A change of the leader is shown as a loss of the quorum only if it takes longer than this. */
  handoverMs: 3_000,
  /** The pause before the next server is tried. */
  nextServerMs: 100,
  /** The pause once all servers have failed. */
  retryMs: 1_000,
  /** How long a request that outlives its session waits for its answer. */
  answerMs: 60_000,
} as const;

const tokenRefusals = ['UNAUTHORIZED', 'TLS_REQUIRED', 'ORIGIN_REFUSED'];

/** The time during which the page gets no reports. */
interface Outage {
  readonly reason: string;
  readonly lastMessageMs: number | undefined;
  /** `lic console` answers, but has refused the tab. Unlike a server, it shows nothing without its secret. */
  readonly isRefused: boolean;
  /** The servers have stopped accepting the secret that `lic console` itself uses. */
  readonly isAccessRemoved: boolean;
}

/** The page's connection to one server. */
export interface Session {
  readonly endpoint: Endpoint;
  readonly me: Me;
  /** The user has a token, but this server has refused it or has no TLS. */
  readonly isTokenUnused: boolean;
  /** This server does not know the token. */
  readonly isTokenRefused?: boolean;
  /** Why hosted seats have refused a token that is valid. */
  readonly whyClosed?: string;
  /** Aborted when the session ends. */
  readonly signal: AbortSignal;
}

export interface ConnectionOptions {
  /** Where the page was loaded from, with a slash at its end. */
  readonly home: string;
  readonly fetch: Fetch;
  readonly clock: Pick<Runtime, 'now' | 'setTimer'>;
}

/** Follows the event stream of one server of the triad, and switches to another when that server is lost or cut off. */
export class TriadConnection {
  /** The latest report. It stays while no server answers, and during a handover. */
  readonly status = signal<StatusEvent | undefined>(undefined);
  /**
   * Changes when a list may have changed, that is, with each log entry. Reports change more often, because they include
   * clocks and disks.
   */
  readonly revision = computed(() => this.status.value?.servers.map(({ lastApplied }) => lastApplied).join());
  readonly session = signal<Session | undefined>(undefined);
  /** Set once all servers have failed in a row, or two have timed out: the reason, and the time of the last message. */
  readonly outage = signal<Outage | undefined>(undefined);
  readonly token = signal<string | undefined>(undefined);
  /** Whether any server has answered, so that {@link hosted} is known. */
  readonly hasAnswer = signal(false);
  /** Set if the vendor hosts the seats. Without a valid token, there is then a session and no report. */
  readonly hosted = signal<Me['hosted']>(undefined);

  readonly #options: ConnectionOptions;
  /** The first server is the current one, or the next to try. */
  #addresses: readonly string[];
  /** Servers that have refused the token, with their errors. It is not sent again, because they slow down repeated failures. */
  readonly #refusing = new Map<string, unknown>();
  #attempt: AbortController | undefined;
  #pause: Timer | undefined;
  /** The latest report, also if it is held back. */
  #report: StatusEvent | undefined;
  /** Set while reports are held back. */
  #heldSinceMs: number | undefined;
  #failures = 0;
  #lastMessageMs: number | undefined;

  constructor(options: ConnectionOptions) {
    this.#options = options;
    this.#addresses = [options.home];
  }

  /** Connects, replacing any existing connection. */
  start(): void {
    this.stop();
    const attempt = new AbortController();
    this.#attempt = attempt;
    void this.#follow(attempt).then(
      (end) =>
        end === 'closed' && this.#tryNext(attempt, new LicError('NO_ANSWER', 'The server closed the connection.')),
      (error: unknown) => this.#tryNext(attempt, error),
    );
  }

  stop(): void {
    this.#pause?.cancel();
    this.#attempt?.abort();
    this.#attempt = undefined;
  }

  get isStopped(): boolean {
    return this.#attempt === undefined;
  }

  /** Reconnects with this token, or without one. */
  setToken(token: string | undefined): void {
    this.token.value = token;
    this.#refusing.clear();
    if (token === undefined && this.session.value?.endpoint.hasToken) this.#forget();
    this.start();
  }

  /** Throws `UNAUTHORIZED`, and changes nothing, unless the server knows the token. */
  async signIn(token: string): Promise<void> {
    if (!/^[!-~]+$/.test(token)) throw new LicError('UNAUTHORIZED', 'A token must be a single line without spaces.');
    await new Endpoint(this.#options.fetch, this.current.endpoint.address, token).get('me', {}, this.#requestSignal);
    this.setToken(token);
  }

  /** Sends an admin request once. It is not repeated at another server, since it may have been carried out. */
  admin<Verb extends ControlRequest['verb']>(
    request: ControlRequest & { readonly verb: Verb },
  ): Promise<OutcomeOf<Verb>> {
    return this.current.endpoint.admin<Verb>(request, this.#requestSignal);
  }

  /** Like {@link admin}, but still waits for the answer if the session ends, as the request itself may make it do. */
  adminBeyondSession<Verb extends ControlRequest['verb']>(
    request: ControlRequest & { readonly verb: Verb },
  ): Promise<OutcomeOf<Verb>> {
    const { endpoint } = this.current;
    const overdue = new AbortController();
    const timer = this.#options.clock.setTimer(connectionLimits.answerMs, () => overdue.abort());
    return endpoint.admin<Verb>(request, overdue.signal).finally(() => timer.cancel());
  }

  /** The latest session. Throws `NO_ANSWER` before the first one. */
  get current(): Session {
    const session = this.session.value;
    if (session === undefined) throw new LicError('NO_ANSWER', 'No server has responded yet.', { retryable: true });
    return session;
  }

  /** Hosted seats keep their address, so the click that ends a rest need not wait for the next session. */
  get #requestSignal(): AbortSignal | undefined {
    const { me, signal } = this.current;
    return me.hosted !== undefined && signal.aborted ? undefined : signal;
  }

  /** Data that was loaded with a token must not stay on the page until a server answers again. */
  #forget(): void {
    this.#lastMessageMs = undefined;
    batch(() => {
      this.#show(undefined);
      this.session.value = undefined;
      this.outage.value = undefined;
    });
  }

  async #follow(attempt: AbortController): Promise<'closed' | 'needsSecret'> {
    const { clock, home } = this.#options;
    const [address = home] = this.#addresses;
    const token = this.#refusing.has(address) ? undefined : this.token.value;
    const leaveIn = (delayMs: number) => clock.setTimer(delayMs, () => attempt.abort());
    let silence = leaveIn(connectionLimits.silenceMs);
    let withoutQuorum: Timer | undefined;
    try {
      const session = await this.#open(address, token, attempt.signal);
      if (session.me.hosted !== undefined && session.me.role === null) {
        batch(() => {
          this.#forget();
          this.session.value = session;
        });
        return 'needsSecret';
      }
      for await (const events of session.endpoint.events(attempt.signal)) {
        silence.cancel();
        silence = leaveIn(connectionLimits.silenceMs);
        this.#lastMessageMs = clock.now();
        for (const { event, data } of events)
          if (event === 'status' || event === 'change') this.#take(session, event, JSON.parse(data) as StatusEvent);
        // Only a message shows that there is still no leader: a busy server may be late with the next report.
        if (clock.now() - (this.#heldSinceMs ?? Infinity) >= connectionLimits.handoverMs) this.#show(this.#report);
        if (this.#report?.quorum === false && session.me.origins.length > 1)
          withoutQuorum ??= leaveIn(connectionLimits.withoutQuorumMs);
        else {
          withoutQuorum?.cancel();
          withoutQuorum = undefined;
        }
      }
      return 'closed';
    } finally {
      silence.cancel();
      withoutQuorum?.cancel();
    }
  }

  /** A server that refuses the token still shows what everybody may see. */
  async #open(address: string, token: string | undefined, signal: AbortSignal): Promise<Session> {
    const { home, fetch } = this.#options;
    const endpoint = new Endpoint(fetch, address, token);
    try {
      const me = await endpoint.get('me', {}, signal);
      batch(() => {
        this.hasAnswer.value = true;
        this.hosted.value = me.hosted;
      });
      const all = [...new Set([home, ...me.origins.map((origin) => `${origin}/`), address])];
      this.#addresses = rotated(all, all.indexOf(address));
      const isTokenUnused = this.token.value !== undefined && !endpoint.hasToken;
      return { endpoint, me, signal, isTokenUnused, ...describeRefusal(this.#refusing.get(address)) };
    } catch (error) {
      if (token === undefined || !tokenRefusals.includes(errorCode(error))) throw error;
      const session = await this.#open(address, undefined, signal).catch((second: unknown) => {
        // The first refusal says what is wrong with the token.
        throw errorCode(second) === 'UNAUTHORIZED' ? error : second;
      });
      this.#refusing.set(address, error);
      return { ...session, ...describeRefusal(error) };
    }
  }

  #take(session: Session, event: 'status' | 'change', report: StatusEvent): void {
    const pools = event === 'status' ? report.pools : withChangedPools(this.#report?.pools ?? [], report.pools);
    const isQuorumBack = report.quorum && (this.#report?.quorum === false || this.outage.value !== undefined);
    const wasServing = this.status.value?.quorum === true && this.outage.value === undefined;
    this.#failures = 0;
    batch(() => {
      if (wasServing && isBetweenLeaders(report)) this.#holdBack({ ...report, pools });
      else this.#show({ ...report, pools });
      this.session.value = session;
      this.outage.value = undefined;
    });
    // A restarted server knows no administrators until it has a quorum.
    if (isQuorumBack && this.#refusing.size > 0) this.setToken(this.token.value);
  }

  #holdBack(report: StatusEvent): void {
    this.#report = report;
    this.#heldSinceMs ??= this.#options.clock.now();
  }

  #show(report: StatusEvent | undefined): void {
    this.#heldSinceMs = undefined;
    this.#report = report;
    this.status.value = report;
  }

  #tryNext(attempt: AbortController, error: unknown): void {
    if (attempt !== this.#attempt) return;
    attempt.abort();
    const { clock } = this.#options;
    const { silenceMs, retryMs, nextServerMs } = connectionLimits;
    // The end of a stream counts as a failure too, so its server has been retried by then.
    const haveAllFailed = ++this.#failures > this.#addresses.length;
    const isLongAgo = clock.now() - (this.#lastMessageMs ?? Infinity) > 2 * silenceMs;
    if (haveAllFailed || isLongAgo) this.#beginOutage(error);
    this.#addresses = rotated(this.#addresses, 1);
    this.#pause = clock.setTimer(haveAllFailed ? retryMs : nextServerMs, () => this.start());
  }

  #beginOutage(error: unknown): void {
    const isRefused = errorCode(error) === 'UNAUTHORIZED' && this.#addresses.length === 1;
    const isAccessRemoved = isLicError(error) && error.details['reason'] === 'ACCESS_REMOVED';
    batch(() => {
      if (isRefused) this.#forget();
      this.outage.value = {
        reason: errorMessage(error),
        lastMessageMs: this.#lastMessageMs,
        isRefused,
        isAccessRemoved,
      };
    });
  }
}

function describeRefusal(error: unknown): Pick<Session, 'isTokenRefused' | 'whyClosed'> {
  if (!isLicError(error, 'UNAUTHORIZED')) return {};
  return { isTokenRefused: true, ...(error.details['reason'] === 'SEATS_CLOSED' && { whyClosed: error.message }) };
}

function rotated(all: readonly string[], first: number): readonly string[] {
  return [...all.slice(first), ...all.slice(0, first)];
}

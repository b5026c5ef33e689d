import { sha256Hex } from '@lic/core';
import { errorMessage, isLicError, LicError } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import { backoff, sleep } from '@lic/runtime/internal/async';
import { setServerTimer } from '@lic/runtime/internal/name-lookup';
import { plural } from '@lic/runtime/internal/text';
import type { ServerContext } from '../../cluster/replica/context.ts';
import type { Alert, AlertChannel } from '../../options/alert-options.ts';
import type { AlertEntry } from './alert-registry.ts';

type Parts = Pick<ServerContext, 'runtime' | 'logger' | 'roster' | 'self' | 'ledger' | 'license' | 'clock'>;

export const sendLimits = {
  /** How long a receiver may take, ms. The lookup of its name may take as long. */
  sendMs: 30_000,
  /** The same limit for a test alert, whose administrator waits for the answer, ms. */
  testMs: 7_000,
  /** The backoff after a failure doubles from the minimum to the maximum, ms. */
  retryMsMin: 1_000,
  retryMsMax: 5 * 60_000,
  /** The longest pause that a receiver can ask for, ms. */
  retryAfterMsMax: 3_600_000,
  /** For a receiver that keeps alerts while they are repeated: the interval, and how long it keeps each, ms. */
  repeatMs: 60_000,
  expiryMs: 10 * 60_000,
} as const;

interface Failure {
  readonly reason: string;
  /** The pause that the receiver has asked for, ms. */
  readonly retryAfterMs: number | undefined;
}

/** Sends alerts to channels, with exponential backoff for a channel that fails. */
export class AlertSender {
  readonly #parts: Parts;
  readonly #failures = new Map<string, { readonly count: number; readonly retryMs: number }>();
  /** Until when nothing is sent to a channel at its own request, or an alert is not repeated. Monotonic ms. */
  readonly #pauses = new Map<string, number>();
  readonly #inFlight = new Set<AbortController>();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /**
   * The entry to send to a channel now. After a failure it is another entry, so that a refused alert does not block the
   * others.
   */
  next(channel: AlertChannel, due: readonly AlertEntry[], repeated: readonly AlertEntry[]): AlertEntry | undefined {
    const nowMs = this.#parts.runtime.monotonic();
    for (const [key, untilMs] of this.#pauses) if (untilMs <= nowMs) this.#pauses.delete(key);
    const { count = 0, retryMs = -Infinity } = this.#failures.get(channel.id) ?? {};
    if (nowMs < retryMs || this.#pauses.has(channel.id)) return undefined;
    const pending = [...due, ...repeated.filter((entry) => !this.#pauses.has(repeatKey(channel, entry)))];
    return pending[count % pending.length];
  }

  /** Forgets the failures of all channels but these. */
  retain(channels: readonly AlertChannel[]): void {
    for (const id of this.#failures.keys()) if (channels.every((one) => one.id !== id)) this.#failures.delete(id);
  }

  /** Resolves to whether the channel has accepted the alert. */
  async send(channel: AlertChannel, entry: AlertEntry): Promise<boolean> {
    const { runtime, logger } = this.#parts;
    const { noticeId: id = entry.notice.id, state } = entry;
    const repeats = channel.keeps === 'while-repeated';
    const alert = this.#alert(channel, { ...entry.notice, id }, entry.sinceMs);
    const end = { state: 'resolved', until: new Date(entry.changedMs).toISOString() } as const;
    const failure = await this.#attempt(channel, state === 'firing' ? alert : { ...alert, ...end }, sendLimits.sendMs);
    const facts = { to: channel.name, notice: id, state };
    if (failure === undefined) {
      this.#failures.delete(channel.id);
      if (repeats) this.#pauses.set(repeatKey(channel, entry), runtime.monotonic() + sendLimits.repeatMs);
      if (!entry.sentTo.includes(channel.id)) logger.info('an alert was sent', facts);
      return true;
    }
    const count = this.#failures.get(channel.id)?.count ?? 0;
    const backoffMsMax = repeats ? sendLimits.repeatMs : sendLimits.retryMsMax;
    const backoffMs = backoff(count, { min: sendLimits.retryMsMin, max: backoffMsMax });
    this.#failures.set(channel.id, { count: count + 1, retryMs: runtime.monotonic() + backoffMs });
    logger.warn('could not send an alert; retrying', { ...facts, ...failure });
    return false;
  }

  /**
   * Sends a test. Resolves to why it failed, if it did. All servers test simultaneously, which exceeds the rate limit
   * of a chat service, so a short pause that the receiver asks for is waited out.
   */
  async test(channel: AlertChannel): Promise<string | undefined> {
    const { runtime, self } = this.#parts;
    const texts = { text: 'This is a test alert from the license server.', advice: 'No action is needed.' };
    const alert = this.#alert(channel, { id: self, code: 'TEST', severity: 'info', ...texts }, runtime.now());
    const endMs = runtime.monotonic() + sendLimits.testMs;
    for (let leftMs: number = sendLimits.testMs; ; leftMs = endMs - runtime.monotonic()) {
      const failure = await this.#attempt(channel, { ...alert, state: 'test' }, leftMs);
      const backoffMs = Math.max(failure?.retryAfterMs ?? Infinity, sendLimits.retryMsMin);
      if (runtime.monotonic() + backoffMs + sendLimits.retryMsMin > endMs) return failure?.reason;
      await sleep(runtime, backoffMs);
    }
  }

  /** The notice omits the receivers' names, since the status is public. */
  notices(): readonly Notice[] {
    const { size } = this.#failures;
    if (size === 0) return [];
    return [notice('ALERTS_FAILING', `Alerts can't be delivered to ${plural(size, 'receiver')}.`)];
  }

  abort(): void {
    for (const attempt of this.#inFlight) attempt.abort(new LicError('STOPPED', 'The server is stopping.'));
  }

  #alert({ keeps }: AlertChannel, about: Notice, sinceMs: number): Alert {
    const { ledger, license, roster, self, runtime, clock } = this.#parts;
    const { vendor, licensee } = ledger.license() ?? license.initial.license;
    const id = sha256Hex(`${vendor} ${about.id} ${sinceMs}`).slice(0, 24);
    const since = new Date(sinceMs).toISOString();
    const alert: Alert = { ...about, id, state: 'firing', since, sender: roster.nameOf(self), vendor, licensee };
    if (keeps !== 'while-repeated') return alert;
    // A clock that is behind must not make the alert expire on arrival.
    const nowMs = Math.max(runtime.now(), clock.stampMs(), sinceMs);
    return { ...alert, expires: new Date(nowMs + sendLimits.expiryMs).toISOString() };
  }

  async #attempt(channel: AlertChannel, alert: Alert, limitMs: number): Promise<Failure | undefined> {
    const { runtime } = this.#parts;
    const attempt = new AbortController();
    const timer = setServerTimer(runtime, limitMs, () =>
      attempt.abort(new LicError('TIMEOUT', `No response within ${Math.round(limitMs / 1_000)} s.`)),
    );
    this.#inFlight.add(attempt);
    try {
      await channel.send(alert, attempt.signal, { lookupMsMax: limitMs, onLookup: timer.onLookup });
      return undefined;
    } catch (error) {
      const retryAfterMs = retryAfterOf(error);
      if (retryAfterMs !== undefined) this.#pauses.set(channel.id, runtime.monotonic() + retryAfterMs);
      return { reason: errorMessage(attempt.signal.aborted ? attempt.signal.reason : error), retryAfterMs };
    } finally {
      timer.cancel();
      this.#inFlight.delete(attempt);
    }
  }
}

const repeatKey = (channel: AlertChannel, { notice }: AlertEntry): string => `${channel.id} ${notice.id}`;

function retryAfterOf(error: unknown): number | undefined {
  const askedMs = isLicError(error) ? error.details['retryAfterMs'] : undefined;
  return typeof askedMs === 'number' && askedMs >= 0 ? Math.min(askedMs, sendLimits.retryAfterMsMax) : undefined;
}

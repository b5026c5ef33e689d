import type { Ledger, LedgerResult } from '@lic/core';
import { readUsageFileName } from '@lic/core/internal';
import { errorMessage, type Logger, type Runtime } from '@lic/interfaces';
import { TokenBucket } from '@lic/overload';
import { type ClientMessage, type Notice, notice } from '@lic/protocol';
import { dayMs } from '@lic/runtime/internal/durations';
import type { ServerHost } from '@lic/server-app';
import { isAction } from '@lic/server-app/internal';
import type { CustomerStorage } from '../storage/hosting-storage.ts';
import { usageFileBytes, usageNames } from '../storage/usage-files.ts';
import type { DailyUsageOptions } from './customer-server-contract.ts';
import { seatsSold } from './customer-size.ts';
import { UsageThrottle } from './usage-throttle.ts';

/** How much a customer's usage record may grow on one day in UTC, before requests that add to it are slowed. */
export const dailyUsageLimits = {
  baseBytes: 50_000_000,
  bytesPerSeat: 200_000,
  /** The records of a checkout and its checkin. The slowed rate would write the limit once more in a whole day. */
  checkoutBytes: 600,
  checkoutsPerSecondMin: 1,
  /** Administrators have their own budget, so that they can stop a loop. */
  actionBytes: { perSecond: 500, burst: 20_000 },
} as const;

type SeatRequest = Extract<ClientMessage, { t: 'checkout' | 'borrow' | 'consume' }>;

interface DailyUsageParts extends DailyUsageOptions {
  readonly runtime: Pick<Runtime, 'now' | 'monotonic'>;
  readonly logger: Logger;
  readonly usage: CustomerStorage['usage'];
  readonly ledger: () => Pick<Ledger, 'pools' | 'session' | 'grantCountOf'>;
}

/** What is known of one day, which is numbered from 1970 in UTC. */
interface Day {
  readonly number: number;
  bytes: number;
  /** Whose request was postponed last. */
  slowed?: string;
}

/**
 * Measures what today has added to a customer's usage record, and slows requests beyond the limit. Each day has its own
 * files, so their sizes carry the count over sleep, restarts and takeovers.
 */
export class DailyUsage {
  readonly #parts: DailyUsageParts;
  readonly #actions = new TokenBucket(dailyUsageLimits.actionBytes);
  #day: Day | undefined;
  #throttle: UsageThrottle | undefined;

  constructor(parts: DailyUsageParts) {
    this.#parts = parts;
  }

  /** Measures today's files. Never rejects, since a record that can't be read stops no checkout. */
  async load(): Promise<void> {
    const { usage, logger } = this.#parts;
    const today = this.#today();
    const date = new Date(today.number * dayMs).toISOString().slice(0, 10);
    try {
      for (const name of await usageNames(usage))
        if (readUsageFileName(name)?.day === date) today.bytes += await usageFileBytes(usage, name);
    } catch (error) {
      logger.warn("could not measure today's usage files", { why: errorMessage(error) });
    }
  }

  /** Counts a command that was not in the log when the server started. */
  applied({ lines, events }: Pick<LedgerResult, 'lines' | 'events'>): void {
    const bytes = lines.reduce((sum, { line }) => sum + Buffer.byteLength(line) + 1, 0);
    const isOfAdministrator = events.some(({ kind }) => kind === 'act' || kind === 'policyChanged');
    if (isOfAdministrator && this.#isOverLimit)
      this.#actions.charge(this.#parts.runtime.monotonic(), bytes, Number.POSITIVE_INFINITY);
    this.#today().bytes += bytes;
  }

  /**
   * Postpones a request with `BUSY`, after which a client repeats it. Holding it back instead would make the client
   * replace its connection after a second.
   */
  refusalOf(message: ClientMessage): ReturnType<ServerHost['refusalOf']> {
    const slowed = this.#isOverLimit ? this.#whoIsSlowed(message) : undefined;
    if (slowed === undefined) return undefined;
    const { logger, onSlowed } = this.#parts;
    const today = this.#today();
    if (today.slowed === undefined)
      logger.warn("a customer's usage record has exceeded its daily limit, so its requests are throttled", {
        bytes: today.bytes,
        limitBytes: this.#limitBytes,
      });
    today.slowed = slowed;
    onSlowed?.();
    return { code: 'BUSY', message: this.#explanation, details: { reason: 'USAGE_LIMIT' } };
  }

  notices(): readonly Notice[] {
    if (!this.#isOverLimit) return [];
    const { slowed } = this.#today();
    const culprit = slowed === undefined ? '' : ` The last throttled request came from ${slowed}.`;
    return [notice('USAGE_LIMIT', `${this.#explanation}${culprit}`)];
  }

  /** The records of all other messages only end what one of these has begun. */
  #whoIsSlowed(message: ClientMessage): string | undefined {
    switch (message.t) {
      case 'checkout':
      case 'borrow':
      case 'consume':
        return this.#slowedRequesterOf(message);
      case 'admin': {
        const isInDebt = this.#actions.repaidAtMs > this.#parts.runtime.monotonic();
        return isInDebt && isAction(message.request) ? 'an administrator' : undefined;
      }
      default:
        return undefined;
    }
  }

  #slowedRequesterOf(message: SeatRequest): string | undefined {
    const { session, seq } = message;
    const ledger = this.#parts.ledger();
    const identity = ledger.session(session) ?? message.opening;
    // The ledger refuses a request of an unknown session without a record.
    if (identity === undefined) return undefined;
    const requester = `${identity.user} on ${identity.host}`;
    const more = message.t === 'checkout' ? (message.more?.length ?? 0) : 0;
    const holdsSeats = (ledger.grantCountOf?.(session) ?? 0) > 0;
    const request = { requester, session, seq, features: 1 + more, holdsSeats };
    return this.#currentThrottle().admits(request, this.#parts.runtime.monotonic()) ? undefined : requester;
  }

  #currentThrottle(): UsageThrottle {
    const { checkoutBytes, checkoutsPerSecondMin } = dailyUsageLimits;
    const perSecond = Math.max(checkoutsPerSecondMin, this.#limitBytes / checkoutBytes / (dayMs / 1_000));
    if (this.#throttle?.perSecond !== perSecond) this.#throttle = new UsageThrottle(perSecond);
    return this.#throttle;
  }

  #today(): Day {
    const number = Math.floor(this.#parts.runtime.now() / dayMs);
    if (this.#day?.number !== number) this.#day = { number, bytes: 0 };
    return this.#day;
  }

  /** The first comparison spares nearly all messages the sum over the pools. */
  get #isOverLimit(): boolean {
    const { bytes } = this.#today();
    return bytes > this.#baseBytes && bytes > this.#limitBytes;
  }

  get #baseBytes(): number {
    return this.#parts.baseBytes ?? dailyUsageLimits.baseBytes;
  }

  get #limitBytes(): number {
    return this.#baseBytes + seatsSold(this.#parts.ledger().pools()) * dailyUsageLimits.bytesPerSeat;
  }

  get #explanation(): string {
    return `The hosted server has written more than ${this.#limitBytes / 1e6} MB of usage records today, so frequent requests are throttled until midnight UTC.`;
  }
}

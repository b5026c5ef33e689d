import { inSlices } from '@lic/overload';
import { noticeLine } from '@lic/protocol/internal';
import { PeriodicTask } from '@lic/runtime/internal/async';
import { findExpiryNotices } from '../../cluster/license/feature-expiries.ts';
import { supersededNotices } from '../../cluster/license/superseded-notices.ts';
import type { MemberContext } from '../../cluster/replica/context.ts';

type Parts = Pick<MemberContext, 'options' | 'runtime' | 'logger' | 'ledger' | 'clock' | 'license' | 'consensus'>;

/** The polling interval, ms. */
const pollMs = 60_000;
/** The pause while the log is being read, in peer rounds. */
const readingRounds = 20;

/**
 * Logs once on each server which features expire, which licenses were superseded, and what is wrong with the license
 * file. It waits until the log has been replayed, since the ledger has earlier licenses until then.
 */
export class LicenseNoticeLog extends PeriodicTask {
  readonly #parts: Parts;
  readonly #readingMs: number;
  #logged: readonly string[] = [];
  /** The end of the log at the last poll. Infinite while no leader was known. */
  #endIndex = Infinity;

  constructor(parts: Parts & Pick<MemberContext, 'timing'>) {
    super(parts.runtime);
    this.#parts = parts;
    this.#readingMs = readingRounds * parts.timing.roundMs;
  }

  protected run(): number {
    const { state, leader, appliedIndex, lastIndex } = this.#parts.consensus.status();
    const isFollowing = leader !== null && (state === 'standby' || state === 'in-control');
    const isRead = isFollowing && appliedIndex >= this.#endIndex && this.#parts.ledger.license() !== null;
    this.#endIndex = isFollowing ? lastIndex : Infinity;
    if (!isRead) return this.#readingMs;
    void this.#log();
    return pollMs;
  }

  async #log(): Promise<void> {
    const { options, runtime, logger, ledger, clock, license } = this.#parts;
    const notices = [
      ...(await license.notices()),
      ...(await inSlices(runtime, findExpiryNotices(ledger.license(), clock.stampMs()))),
      ...supersededNotices(ledger),
    ];
    for (const one of notices.filter(({ id }) => !this.#logged.includes(id)))
      logger.warn(noticeLine({ ...one, advice: options.adviceFor?.(one) ?? one.advice }), { notice: one.code });
    this.#logged = notices.map(({ id }) => id);
  }
}

import { errorCode, LicError, type PeerId } from '@lic/interfaces';
import { PeriodicTask, sleep } from '@lic/runtime/internal/async';
import type { MemberContext } from '../replica/context.ts';
import { quietRounds } from '../replica/quiet-rounds.ts';
import { type RivalWatch, rivalLimits } from './rival-watch.ts';

export interface YieldEndingParts extends Pick<MemberContext, 'runtime' | 'logger' | 'timing' | 'self'> {
  readonly ledger: Pick<MemberContext['ledger'], 'summary'>;
  readonly consensus: Pick<MemberContext['consensus'], 'status'>;
  readonly roster: Pick<MemberContext['roster'], 'isServer'>;
  readonly rivals: Pick<RivalWatch, 'isLeader' | 'isYielding' | 'hasSeenGranting'>;
  /** Commits the recovery that ends the yielding. Throws unless this server serves sessions. */
  readonly recover: () => Promise<void>;
}

/** The longest time for which a confirmation looks for a rival that grants, ms. The command waits 15 s for its answer. */
const searchMsMax = 6_000;

/**
 * The two ways in which an instance stops yielding (guarantee M9 One instance grants): the rival's servers have all
 * rejoined, or an administrator confirms that the rival is gone. Silence is no way, since a cut link is silent too.
 */
export class YieldEnding extends PeriodicTask {
  readonly #parts: YieldEndingParts;
  #isEnding = false;

  constructor(parts: YieldEndingParts) {
    super(parts.runtime);
    this.#parts = parts;
  }

  /** `lic recover --other-gone`. Throws `RECOVER_NOT_NEEDED`, `RECOVER_NOT_POSSIBLE`, and what `recover` throws. */
  async confirm(): Promise<void> {
    const { runtime, rivals, recover } = this.#parts;
    this.#checkYielding();
    // Only meetings from now on count: the rival may just have been stopped, or this leader may not have met it yet.
    const sinceMs = runtime.monotonic();
    await sleep(runtime, this.#searchMs());
    this.#checkYielding();
    if (rivals.hasSeenGranting(sinceMs))
      throw new LicError(
        'RECOVER_NOT_POSSIBLE',
        'The other instance is still running, and granting seats. Nothing has changed. To keep the data of this instance, rejoin or stop the servers of the other one, as `lic status` describes.',
        { details: { reason: 'OTHER_INSTANCE' } },
      );
    await recover();
  }

  protected run(): number {
    if (!this.#isEnding && this.#haveAllJoined()) void this.#end();
    return quietRounds * this.#parts.timing.roundMs;
  }

  #checkYielding(): void {
    if (this.#parts.rivals.isYielding) return;
    const why = 'There is nothing to confirm: these servers are not waiting for another instance. See `lic status`.';
    throw new LicError('RECOVER_NOT_NEEDED', why);
  }

  #haveAllJoined(): boolean {
    const { runtime, ledger, roster, rivals } = this.#parts;
    if (!rivals.isLeader || rivals.hasSeenGranting(runtime.monotonic() - this.#searchMs())) return false;
    const servers = ledger.summary().rivals;
    // A server that was replaced after its rejoin is never admitted again.
    const isSettled = (server: PeerId): boolean => !roster.isServer(server) || this.#isAdmitted(server);
    return servers.length > 0 && servers.every(({ server, hasRejoined }) => hasRejoined && isSettled(server));
  }

  /** Until a server is admitted, the configuration has no vote for it, or one for its former directory. */
  #isAdmitted(server: PeerId): boolean {
    const { members, peers } = this.#parts.consensus.status();
    if (server === this.#parts.self) return true;
    const present = peers.find(({ id }) => id === server)?.incarnation;
    return members.some(({ id, voter, incarnation }) => id === server && voter && incarnation === present);
  }

  async #end(): Promise<void> {
    const { logger, recover } = this.#parts;
    this.#isEnding = true;
    try {
      await recover();
      logger.warn('all servers of the other instance have rejoined, so this instance no longer yields');
    } catch (error) {
      logger.debug('could not yet log that the other instance has rejoined', { code: errorCode(error) });
    }
    this.#isEnding = false;
  }

  /** A rival that this instance can reach answers several times in this time, ms. */
  #searchMs(): number {
    return Math.min(rivalLimits.meetingRounds * this.#parts.timing.roundMs, searchMsMax);
  }
}

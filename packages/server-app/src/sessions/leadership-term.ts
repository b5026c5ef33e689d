import { type Denial, parseLicense, type VerifiedLicenses } from '@lic/core';
import { lastingYieldVersion, recoverVersion, refusalError, versionNeededBy } from '@lic/core/internal/ledger';
import { errorCode, LicError, type Timer } from '@lic/interfaces';
import type { Notice } from '@lic/protocol';
import { licensesOf } from '../cluster/license/licenses-of.ts';
import { formingSettings, type WantedSettings, wantedBy } from '../cluster/members/wanted-settings.ts';
import type { MemberContext } from '../cluster/replica/context.ts';
import type { Unstamped } from '../cluster/replica/propose.ts';
import type { RivalWatch } from '../cluster/rivals/rival-watch.ts';
import { OpeningTimer } from './opening-timer.ts';
import type { SessionService } from './session-service.ts';

/** An operator's `lic recover` that may not be in the log yet. */
export interface Recovery {
  isDue(): boolean;
  /** Called once the recovery is in the log. */
  done(): Promise<void>;
}

/** Why a recovery is committed. `requested`: by an operator or a host. Only `rivalGone` ends the yielding. */
export type RecoveryCause = 'requested' | 'rollback' | 'rivalGone';

/** The check of the log for lost entries. */
export interface LossCheck {
  /** Resolves to whether a loss is proved. It waits for peers only in the first seconds after the server's start. */
  beforeServing(): Promise<boolean>;
  /** Undefined if sessions may propose now. Otherwise it settles like `ProposalGate.wait`, after any recovery. */
  beforeProposing(): Promise<void> | undefined;
  /** Called once a recovery is in the log. */
  recovered(cause: RecoveryCause): void;
}

/** The steps at the beginning of a term that depend on who runs the server. */
export interface TermHooks {
  /** Brings the ledger up to the present, before anything is served. */
  catchUp?(): Promise<void>;
  /** The command that records a recovery. */
  recoverCommand(): Extract<Unstamped, { kind: 'recover' }>;
  /** How long checkouts have to stay closed from now on, if the log says that they are closed, ms. */
  openingWaitMs(longestWaitMs: number): number;
  /** Called if the term could not begin. `retry` makes another attempt after a pause. */
  onFailed(error: unknown, retry: () => void): void;
  onServing?(): void;
  /** Called when this leader has opened all features. */
  onOpened?(): void;
}

/** What a term needs of the service for its sessions. */
type TermSessions = Pick<SessionService, 'stop'>;

export interface LeadershipTermParts<Sessions extends TermSessions = SessionService>
  extends Pick<MemberContext, 'runtime' | 'logger' | 'ledger' | 'propose'> {
  readonly options: Pick<MemberContext['options'], 'settings' | 'wantedSettings'>;
  readonly license: { readonly initial: Pick<VerifiedLicenses, 'texts' | 'hash'> };
  readonly clock: Pick<MemberContext['clock'], 'stampMs'>;
  readonly status: Pick<MemberContext['status'], 'isServing' | 'changed'>;
  /** Creates the service for the sessions of a new term. */
  readonly createSessions: () => Sessions;
  /** Whether all servers were started with `--new`. */
  readonly isNew: boolean;
  readonly recovery: Recovery;
  readonly losses?: LossCheck | undefined;
  readonly hooks: TermHooks;
  readonly rivals: Pick<RivalWatch, 'lead' | 'stop' | 'recoveredMs' | 'isYielding' | 'yieldingEnded'>;
  /** The highest ledger version that all servers know; null if a server does not report its version. */
  readonly versionKnownByAll: () => Promise<number | null>;
  /** The settings that the other servers reported with their versions. */
  readonly wantedByPeers?: () => readonly WantedSettings[];
}

const retryMs = 200;
/**
 * How many times the peers are asked for their ledger versions before the ledger is initialized with the lowest
 * version.
 */
const versionAsksMax = 5;
const retryable = { retryable: true } as const;

/**
 * Begins and ends this server's terms as leader. The first term of a triad initializes the ledger. Each term serves
 * sessions, and checkouts are enabled once no grant from before the triad can be in use (guarantee
 * M1 Forming).
 */
export class LeadershipTerm<Sessions extends TermSessions = SessionService> {
  readonly #parts: LeadershipTermParts<Sessions>;
  #term: number | null = null;
  #sessions: Sessions | undefined;
  #retry: Timer | undefined;
  /** Undefined without a wait, and while a recovery commits. */
  #opening: OpeningTimer | undefined;
  #recoveriesBegun = 0;
  #versionAsks = 0;

  constructor(parts: LeadershipTermParts<Sessions>) {
    this.#parts = parts;
  }

  /** The session service of the current term; undefined while this server serves no sessions. */
  get sessions(): Sessions | undefined {
    return this.#sessions;
  }

  gained(term: number): void {
    this.#parts.logger.info('in control', { term });
    this.#term = term;
    void this.#begin(term);
  }

  lost(term: number): void {
    this.#parts.logger.info('no longer in control', { term });
    this.stop();
  }

  stop(): void {
    this.#term = null;
    this.#retry?.cancel();
    this.#stopOpening();
    this.#parts.rivals.stop();
    this.#serve(undefined);
  }

  /**
   * Records that the log may have lost entries. Each feature opens again when its wait is over.
   * Throws `NOT_IN_CONTROL`, and what `Propose` throws.
   */
  async recover(cause: RecoveryCause = 'requested'): Promise<void> {
    const term = this.#term;
    if (term === null || this.#sessions === undefined)
      throw new LicError('NOT_IN_CONTROL', 'This server is not serving requests now. Send the request to the leader.', {
        retryable: true,
      });
    // An earlier wait must not put its time after this recovery in the log.
    this.#stopOpening();
    const ordinal = ++this.#recoveriesBegun;
    try {
      await this.#recover(cause);
    } finally {
      // A recovery that has failed may still have closed checkouts.
      const isNewest = this.#term === term && ordinal === this.#recoveriesBegun;
      if (isNewest) this.#startOpening(0);
    }
  }

  /** Gives `NOT_OPEN_YET` the time at which this leader opens the feature. */
  withOpeningTime(denial: Denial): Denial {
    return denial.code === 'NOT_OPEN_YET' ? (this.#opening?.withOpeningTime(denial) ?? denial) : denial;
  }

  /** The features that can be checked out while others still wait after forming or a recovery. */
  openFeatures(): readonly string[] {
    return this.#parts.rivals.isYielding ? [] : (this.#opening?.openFeatures() ?? []);
  }

  /** While the instance yields, no feature opens when the wait after a recovery says. */
  notices(): readonly Notice[] {
    return this.#parts.rivals.isYielding ? [] : (this.#opening?.notices() ?? []);
  }

  async #begin(term: number): Promise<void> {
    const { ledger, logger, runtime, recovery, losses, rivals, hooks } = this.#parts;
    try {
      const hasLostEntries = losses !== undefined && (await losses.beforeServing());
      if (this.#term !== term) return;
      if (ledger.summary().licenseHash === null) await this.#initialize();
      if (hooks.catchUp !== undefined) await hooks.catchUp();
      if (recovery.isDue()) await this.#recover('requested');
      else if (hasLostEntries) await this.#recover('rollback');
      // The wait of a hosted server may have passed while it slept, and its first checkout must not be denied then.
      const missed = this.#newOpening(this.#waitedMs());
      if (!ledger.summary().isOpen && missed.isDue) await missed.commit();
    } catch (error) {
      if (this.#term !== term) return;
      return hooks.onFailed(error, () => {
        logger.debug('the ledger could not be initialized yet', { code: errorCode(error) });
        this.#retry = runtime.setTimer(retryMs, () => void this.#begin(term));
      });
    }
    if (this.#term !== term) return;
    const meeting = rivals.lead();
    if (meeting !== undefined) await meeting;
    if (this.#term !== term) return;
    this.#serve(this.#parts.createSessions());
    this.#startOpening(this.#waitedMs());
    hooks.onServing?.();
  }

  #serve(sessions: Sessions | undefined): void {
    const { status } = this.#parts;
    this.#sessions?.stop();
    this.#sessions = sessions;
    status.isServing = sessions !== undefined;
    status.changed();
  }

  async #initialize(): Promise<void> {
    const { propose, clock, license, options, isNew, ledger, versionKnownByAll } = this.#parts;
    // The first entry carries the agreed license time.
    if (clock.stampMs() === 0)
      throw new LicError('CLOCKS_DISAGREE', 'The servers have not agreed on the current time yet.', retryable);
    const ledgerVersion = await versionKnownByAll();
    if (ledgerVersion === null && ++this.#versionAsks < versionAsksMax)
      throw new LicError(
        'NOT_READY',
        'Another server has not yet reported which ledger versions it supports.',
        retryable,
      );
    const texts = licensesOf(license.initial);
    const licenses = license.initial.texts.map((text) => parseLicense(text));
    await propose({
      kind: 'open',
      ...texts,
      settings: formingSettings(options, this.#parts.wantedByPeers?.() ?? []),
      isNew,
      // A server that does not know the version that the license needs could not serve it anyway.
      // The version is raised once all servers have announced a higher one (guarantee M8 Ledger
      // versions).
      ledgerVersion: ledgerVersion ?? versionNeededBy(texts, licenses),
    });
    if (ledger.summary().licenseHash === null)
      throw new LicError(
        'NOT_OPENED',
        'The ledger could not be initialized, because the first log entry was rejected.',
        retryable,
      );
  }

  /**
   * Records in the log that entries which only other servers had are lost. Until that entry is committed, nothing is
   * granted and no other server is a member.
   */
  async #recover(cause: RecoveryCause): Promise<void> {
    const { propose, ledger, recovery, logger, rivals, runtime, hooks } = this.#parts;
    // A server that does not know these rules is fenced until it is updated.
    if (ledger.summary().ledgerVersion < recoverVersion)
      await propose({ kind: 'raiseVersion', ledgerVersion: recoverVersion });
    const endsYielding = cause === 'rivalGone';
    const { isYielding, ledgerVersion } = ledger.summary();
    // Under earlier ledger versions every recovery ends the yielding, so the next entry begins it again.
    const yieldsAgain = isYielding && !endsYielding && ledgerVersion < lastingYieldVersion;
    const [{ reply }] = await Promise.all([
      propose({ ...hooks.recoverCommand(), ...(endsYielding && { endsYielding }) }),
      yieldsAgain && propose({ kind: 'yield', on: true }),
    ]);
    if (reply.kind === 'rejected') throw refusalError(reply);
    if (endsYielding) rivals.yieldingEnded();
    rivals.recoveredMs = runtime.monotonic();
    this.#parts.losses?.recovered(cause);
    await recovery.done();
    logger.warn(
      'this triad was recovered: the log may have lost entries, and checkouts wait until their grants have expired',
    );
  }

  /** The time that the hooks know to have passed since checkouts had to close, ms. */
  #waitedMs(): number {
    const { ledger, hooks } = this.#parts;
    const longestMs = ledger.openingWait()?.longestMs ?? ledger.longestHoldMs();
    return longestMs - hooks.openingWaitMs(longestMs);
  }

  #newOpening(waitedMs: number): OpeningTimer {
    const { hooks, options } = this.#parts;
    return new OpeningTimer(
      { onOpened: () => hooks.onOpened?.(), wanted: wantedBy(options), ...this.#parts },
      waitedMs,
    );
  }

  #startOpening(waitedMs: number): void {
    if (this.#parts.ledger.summary().isOpen) return;
    this.#opening = this.#newOpening(waitedMs);
    this.#opening.start();
  }

  #stopOpening(): void {
    this.#opening?.stop();
    this.#opening = undefined;
  }
}

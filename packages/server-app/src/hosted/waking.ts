import { timeStepsVersion, wordedRefusal } from '@lic/core/internal/ledger';
import { errorMessage, LicError } from '@lic/interfaces';
import { SerialQueue } from '@lic/runtime/internal/async';
import { clockRules } from '../cluster/clock/license-time.ts';
import type { VerifiedLicense } from '../cluster/license/license-service.ts';
import { licensesOf } from '../cluster/license/licenses-of.ts';
import { shortenedWait } from '../cluster/license/shortened-wait.ts';
import { allowedVersion } from '../cluster/members/upgrade-hold.ts';
import type { MemberContext } from '../cluster/replica/context.ts';
import type { ServerHost, TimeGap } from '../options/server-host.ts';
import type { UsageSigner } from '../usage/usage-signer.ts';

export interface WakingParts
  extends Pick<
    MemberContext,
    | 'options'
    | 'runtime'
    | 'logger'
    | 'self'
    | 'logRules'
    | 'ledger'
    | 'license'
    | 'signerGuard'
    | 'clock'
    | 'timeKeeper'
    | 'propose'
  > {
  readonly signer: Pick<UsageSigner, 'dueAtMs' | 'signNow'>;
}

type WakingHost = Pick<ServerHost, 'silentForMs' | 'recovery' | 'timeGaps'>;

/** Something that a running server would have done at a license time that has passed. */
interface Missed {
  readonly atMs: number;
  readonly run: () => Promise<unknown>;
}

/**
 * Brings the ledger of a hosted server up to the present. Each thing that a running server would have done meanwhile is
 * done at its own license time, so that verdicts and the usage record don't depend on whether the server slept.
 */
export class Waking {
  readonly #host: WakingHost;
  readonly #parts: WakingParts;
  readonly #installs = new SerialQueue();
  #isInstallPostponed = false;

  constructor(host: WakingHost, parts: WakingParts) {
    this.#host = host;
    this.#parts = parts;
  }

  /** Passes the missed deadlines, installs the license file, and lets the clock run. Throws as `installLicense`. */
  async catchUp(): Promise<void> {
    const { options, runtime, ledger, license, clock, timeKeeper, propose } = this.#parts;
    // There is no peer to wait for, and the license file may need the newest version.
    const ledgerVersion = allowedVersion({ options, ledger });
    if (ledger.summary().ledgerVersion < ledgerVersion) await propose({ kind: 'raiseVersion', ledgerVersion });

    const missed = [...this.#missedInstall(await license.read()), ...this.#missedReclaims()];
    for (const { atMs, run } of missed.sort((a, b) => a.atMs - b.atMs)) {
      await this.#passUntil(atMs);
      await run();
    }
    await this.#passUntil(runtime.now());
    clock.holdAt?.(Number.POSITIVE_INFINITY);
    timeKeeper.caughtUp();
  }

  /** Puts the license file into force, unless it is. Throws why it is refused, and what `Propose` throws. */
  installLicense(): Promise<void> {
    return this.#installs.run(async () => this.#install(await this.#parts.license.read()));
  }

  /** Installs a license file that had to wait until checkouts were open. */
  installPostponed(): void {
    if (!this.#isInstallPostponed) return;
    this.#isInstallPostponed = false;
    this.installLicense().catch((error: unknown) =>
      this.#parts.logger.warn('the license file could not be installed', { reason: errorMessage(error) }),
    );
  }

  /** Before ledger version 15, a license with shorter leases would shorten a wait that runs or is due. */
  #shortensWait({ license }: VerifiedLicense): boolean {
    const { ledger } = this.#parts;
    const isClosed = !ledger.summary().isOpen || this.#host.recovery.isDue();
    return isClosed && ledger.shortensSingleWait(license);
  }

  /** A renewal counts from when it was issued. Otherwise the old license would expire during the sleep. */
  #missedInstall(file: VerifiedLicense): Missed[] {
    const { runtime, ledger } = this.#parts;
    if (file.hash === ledger.summary().licenseHash) return [];
    this.#isInstallPostponed = this.#shortensWait(file);
    if (this.#isInstallPostponed) return [];
    return [{ atMs: Math.min(Date.parse(file.license.issuedAt), runtime.now()), run: () => this.#install(file) }];
  }

  /** Sessions outlive a restart of the host. If none of their clients has returned, a running server reclaims them. */
  #missedReclaims(): Missed[] {
    const { runtime, ledger, propose } = this.#parts;
    const silentMs = ledger.longestHoldMs();
    const overdueMs = this.#host.silentForMs() - silentMs;
    if (overdueMs <= 0 || ledger.summary().sessions === 0) return [];
    const run = () =>
      Promise.all([...ledger.sessionIds()].map((session) => propose({ kind: 'reclaim', session, silentMs })));
    return [{ atMs: runtime.now() - overdueMs, run }];
  }

  async #install(file: VerifiedLicense): Promise<void> {
    const { ledger, license, logRules, signerGuard, propose } = this.#parts;
    if (file.hash === ledger.summary().licenseHash) return;
    license.checkNamed(file.license);
    if (this.#shortensWait(file)) throw shortenedWait();
    const recovery = this.#host.recovery.isDue() ? { precedesRecovery: true } : {};
    const { reply } = await signerGuard.installing(file.hash, file.licenses, () =>
      propose({ kind: 'install', ...licensesOf(file), ...logRules.installFields, ...recovery }),
    );
    if (reply.kind === 'rejected') throw new LicError('LICENSE_REFUSED', wordedRefusal(reply.message));
  }

  /** Passes the sleep as ordinary time, and the host's own gaps as what they were. */
  async #passUntil(endMs: number): Promise<void> {
    for (const gap of this.#host.timeGaps?.() ?? []) if (gap.fromMs < endMs) await this.#cross(gap);
    await this.#passDeadlines(endMs);
  }

  async #cross({ fromMs, toMs, step }: TimeGap): Promise<void> {
    const { ledger, clock, propose } = this.#parts;
    const { ledgerVersion, licenseTimeMs } = ledger.summary();
    if (ledgerVersion < timeStepsVersion || licenseTimeMs >= toMs) return;
    // Without held seats, a short downtime changes no figure.
    if (toMs - fromMs <= clockRules.stepMsMin && !ledger.areSeatsHeld()) return;
    await this.#passDeadlines(fromMs);
    // No other command says that the time until the gap has passed normally.
    if (ledger.summary().licenseTimeMs < fromMs) await propose({ kind: 'tick' });
    clock.holdAt?.(toMs);
    await propose({ kind: 'clock', ranMs: 0, ...(step && { step }) });
  }

  async #passDeadlines(endMs: number): Promise<void> {
    const { self, ledger, clock, signer, propose } = this.#parts;
    // After the server's key was replaced, the ledger takes no signature until the new license is active.
    let maySign = ledger.license()?.servers.some(({ key }) => key === self) === true;
    for (;;) {
      const deadlineMs = Math.ceil(ledger.nextDeadlineMs() ?? Number.POSITIVE_INFINITY);
      // A signature is a deadline too: its command also records the denials that were only counted so far.
      const signatureMs = maySign ? signer.dueAtMs : Number.POSITIVE_INFINITY;
      const nextMs = Math.min(deadlineMs, signatureMs);
      clock.holdAt?.(Math.min(nextMs, Math.floor(endMs)));
      if (nextMs > endMs) return;
      if (deadlineMs <= signatureMs) await propose({ kind: 'tick' });
      else maySign = await signer.signNow();
    }
  }
}

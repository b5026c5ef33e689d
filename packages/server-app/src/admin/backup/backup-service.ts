import { joinLicenses } from '@lic/core';
import { LicError, type Timer } from '@lic/interfaces';
import type { BackupHead, VerbResult } from '@lic/protocol/internal/api';
import { generateId } from '../../cluster/forming/directory-record.ts';
import type { StateHashMonitor } from '../../cluster/members/state-hash-monitor.ts';
import type { MemberContext } from '../../cluster/replica/context.ts';
import type { UsageSigner } from '../../usage/usage-signer.ts';

type BackupPart = VerbResult<'backup'>;

const backupLimits = {
  /** Backups in progress. The ledger keeps four snapshots open, and consensus needs the others. */
  openMax: 2,
  /** A backup whose next part is not requested for this long is given up, ms. */
  idleMsMax: 30_000,
  /** A part ends with the chunk that exceeds this: a few milliseconds of work. */
  partBytes: 192 * 1024,
} as const;

type Chunks = AsyncIterator<Uint8Array>;
interface BackupServiceParts extends Pick<MemberContext, 'runtime' | 'ledger' | 'roster' | 'self'> {
  readonly states: Pick<StateHashMonitor, 'isHalted'>;
  readonly signer: Pick<UsageSigner, 'signAll'>;
}

/** Hands out a snapshot of the ledger part by part. Commands are applied meanwhile, and don't change it. */
export class BackupService {
  readonly #parts: BackupServiceParts;
  /** The open backups, by the cursor of their next part. Each cursor is valid once, so no part is skipped unnoticed. */
  readonly #waiting = new Map<string, { readonly chunks: Chunks; readonly timer: Timer }>();
  readonly #open = new Set<Chunks>();

  constructor(parts: BackupServiceParts) {
    this.#parts = parts;
  }

  /**
   * The first part of a ledger that has all that was committed before, and whose usage record ends with a signature.
   * Throws `BUSY`, `NOT_READY`, the errors of consensus, and `READER_TOO_OLD` if the ledger's version is above
   * `ledgerVersionMax`.
   */
  async begin(ledgerVersionMax = Number.POSITIVE_INFINITY): Promise<BackupPart> {
    const { head, chunks } = await this.#parts.signer.signAll(() => this.#snapshot(ledgerVersionMax));
    return { head, ...(await this.#partOf(chunks)) };
  }

  #snapshot(ledgerVersionMax: number): { readonly head: BackupHead; readonly chunks: Chunks } {
    const { ledger, runtime, roster, self, states } = this.#parts;
    if (ledger.license() === null || states.isHalted)
      throw new LicError(
        'NOT_READY',
        'Cannot create a backup, because the servers have not reached consensus on the current state. See `lic status`.',
        retryable,
      );
    if (this.#open.size >= backupLimits.openMax)
      throw new LicError('BUSY', `${backupLimits.openMax} backups are in progress. Try again in a minute.`, retryable);
    const { ledgerVersion } = ledger.summary();
    if (ledgerVersion > ledgerVersionMax)
      throw new LicError(
        'READER_TOO_OLD',
        `The servers use ledger version ${ledgerVersion}, but the program that requested the backup supports only up to ${ledgerVersionMax}. Upgrade lic on that machine.`,
      );
    const head: BackupHead = {
      takenAt: new Date(runtime.now()).toISOString(),
      server: roster.nameOf(self),
      stateHash: ledger.hash(),
      records: ledger.usage().records,
      license: joinLicenses(ledger.licenseTexts()),
    };
    const chunks = ledger.snapshot()[Symbol.asyncIterator]();
    this.#open.add(chunks);
    return { head, chunks };
  }

  /** Throws `SNAPSHOT_BROKEN_OFF` for a cursor that is not known. */
  async continue(cursor: string): Promise<BackupPart> {
    const waiting = this.#waiting.get(cursor);
    if (waiting === undefined)
      throw new LicError(
        'SNAPSHOT_BROKEN_OFF',
        'The leader changed, or the backup was paused for too long. Start the backup again.',
        retryable,
      );
    this.#waiting.delete(cursor);
    waiting.timer.cancel();
    return await this.#partOf(waiting.chunks);
  }

  async #partOf(chunks: Chunks): Promise<BackupPart> {
    const texts: string[] = [];
    let next: string | null = null;
    try {
      for (let bytes = 0; bytes < backupLimits.partBytes; ) {
        const chunk = await chunks.next();
        if (chunk.done === true) return { chunks: texts, next };
        texts.push(Buffer.from(chunk.value).toString('base64'));
        bytes += chunk.value.length;
      }
      next = this.#keep(chunks);
      return { chunks: texts, next };
    } finally {
      if (next === null) this.#open.delete(chunks);
    }
  }

  #keep(chunks: Chunks): string {
    const { runtime } = this.#parts;
    const cursor = generateId(runtime);
    const giveUp = (): void => {
      this.#waiting.delete(cursor);
      this.#open.delete(chunks);
      void chunks.return?.();
    };
    this.#waiting.set(cursor, {
      chunks,
      timer: runtime.setTimer(backupLimits.idleMsMax, giveUp, { keepAlive: false }),
    });
    return cursor;
  }
}

const retryable = { retryable: true } as const;

import { encodeCommand } from '@lic/core/internal/ledger';
import { errorMessage, type Logger, type LogStore, type StoreContents } from '@lic/interfaces';
import { asideName } from '@lic/runtime/internal/files';
import { findLogLoss, type LogLoss, type LogLossParts } from '../../admin/recovery/log-loss.ts';
import { lossSentence } from '../../admin/recovery/log-loss-text.ts';
import type { ServerCondition } from '../../admin/recovery/server-condition.ts';
import { DirectoryRecordStore } from '../../cluster/forming/directory-record-store.ts';
import type { Recovery } from '../../sessions/leadership-term.ts';
import { isBlank } from './directory-restarts.ts';
import type { Rejoin } from './log-backend.ts';

interface DataDirectoryParts extends LogLossParts {
  readonly store: LogStore;
  readonly logger: Logger;
}

/** This server's data directory: its record, its damage, and why it can't be used. */
export class DataDirectory {
  /** The store's contents. A recovery has cut damaged parts off. */
  readonly contents: StoreContents;
  /** Rejects if the record can't be read. */
  readonly opening: Promise<DirectoryRecordStore>;
  readonly #recordStore: DirectoryRecordStore | undefined;
  readonly #parts: DataDirectoryParts;
  #loss: Promise<LogLoss> | undefined;
  #isRenewed = false;

  private constructor(
    contents: StoreContents,
    record: { readonly opening: Promise<DirectoryRecordStore>; readonly recordStore: DirectoryRecordStore | undefined },
    parts: DataDirectoryParts,
  ) {
    this.contents = contents;
    this.opening = record.opening;
    this.#recordStore = record.recordStore;
    this.#parts = parts;
  }

  /** Reads the record of an open store. During a recovery, cuts the damaged part of the log off. */
  static async open(parts: DataDirectoryParts, contents: StoreContents): Promise<DataDirectory> {
    const { store, runtime, logger } = parts;
    if (contents.tornCopy !== undefined)
      logger.warn('the last write to the log was incomplete, and was cut off', { copy: contents.tornCopy });
    const opening = DirectoryRecordStore.open(store, contents, runtime);
    const recordStore = await opening.catch(() => undefined);
    const isCut = recordStore?.record.recovering === true && contents.damage !== undefined;
    return new DataDirectory(isCut ? await salvage(parts, contents) : contents, { opening, recordStore }, parts);
  }

  /** Whether it had no log, not even a damaged one, when it was opened. */
  get isBlank(): boolean {
    return isBlank(this.contents);
  }

  /** What a recovery would lose. Undefined unless the log is damaged. Throws transient errors. */
  async loss(): Promise<LogLoss | undefined> {
    if (this.contents.damage === undefined) return undefined;
    this.#loss ??= findLogLoss(this.#parts, this.contents).catch((error: unknown) => {
      this.#loss = undefined;
      throw error;
    });
    return this.#loss;
  }

  /** Undefined if the record can't be read. */
  get recordStore(): DirectoryRecordStore | undefined {
    return this.#recordStore;
  }

  /** The triad instance that it belongs to or is rejoining, or null. */
  get instance(): string | null {
    const record = this.#recordStore?.record;
    return record?.formed?.formation.instance ?? record?.rejoining?.instance ?? null;
  }

  readonly rejoin: Rejoin = {
    isPending: () => this.#recordStore?.record.rejoining !== undefined,
    done: () =>
      void this.#recordStore?.rejoined().catch((error: unknown) => {
        this.#parts.logger.warn('could not yet record that the rejoin completed', { reason: errorMessage(error) });
      }),
  };

  get facts(): Pick<ServerCondition, 'directory' | 'isRecovering' | 'damage'> {
    return {
      directory: this.#recordStore?.kind,
      isRecovering: this.recovery.isDue(),
      damage: this.contents.damage,
    };
  }

  readonly recovery: Recovery = {
    isDue: () => this.#recordStore?.record.recovering === true,
    done: async () => this.#recordStore?.recovered(),
  };

  /** Gives a directory that is an older copy a new incarnation, so that it has no vote after a restart either. */
  renew(): void {
    if (this.#isRenewed || this.#recordStore === undefined) return;
    this.#isRenewed = true;
    this.#recordStore.renew().catch((error: unknown) => {
      this.#isRenewed = false;
      this.#parts.logger.warn('could not assign a new incarnation to the data directory', {
        reason: errorMessage(error),
      });
    });
  }
}

/** Usually `lic recover` has copied the log already, and the store finds that copy. */
async function salvage(parts: DataDirectoryParts, contents: StoreContents): Promise<StoreContents> {
  const { store, runtime, logger } = parts;
  const copy = await store.keepCopy?.(asideName(runtime.now()), { isAutomatic: true });
  const loss = await findLogLoss(parts, contents);
  const salvaged = await store.salvage({ commands: loss.repeated.map(encodeCommand) });
  logger.warn('kept the intact part of the damaged log', { copy, loss: lossSentence(loss) });
  return salvaged;
}

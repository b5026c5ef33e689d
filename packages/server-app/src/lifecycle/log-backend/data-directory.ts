import { errorMessage, type Logger, type LogStore, type Runtime, type StoreContents } from '@lic/interfaces';
import type { ServerCondition } from '../../admin/recovery/server-condition.ts';
import { DirectoryRecordStore } from '../../cluster/forming/directory-record-store.ts';
import type { Recovery } from '../../sessions/leadership-term.ts';
import type { Rejoin } from './log-backend.ts';

/** This server's data directory: its record, its damage, and why it can't be used. */
export class DataDirectory {
  /** The store's contents. A recovery has cut damaged parts off. */
  readonly contents: StoreContents;
  /** Rejects if the record can't be read. */
  readonly opening: Promise<DirectoryRecordStore>;
  readonly #recordStore: DirectoryRecordStore | undefined;
  readonly #logger: Logger;
  #isRenewed = false;

  private constructor(
    contents: StoreContents,
    record: { readonly opening: Promise<DirectoryRecordStore>; readonly recordStore: DirectoryRecordStore | undefined },
    logger: Logger,
  ) {
    this.contents = contents;
    this.opening = record.opening;
    this.#recordStore = record.recordStore;
    this.#logger = logger;
  }

  /** Reads the record of an open store. If a recovery was interrupted, cuts the damaged part of the log off. */
  static async open(
    store: LogStore,
    contents: StoreContents,
    { runtime, logger }: { readonly runtime: Runtime; readonly logger: Logger },
  ): Promise<DataDirectory> {
    const opening = DirectoryRecordStore.open(store, contents, runtime);
    const recordStore = await opening.catch(() => undefined);
    const isCut = recordStore?.record.recovering === true && contents.damage !== undefined;
    return new DataDirectory(isCut ? await store.salvage() : contents, { opening, recordStore }, logger);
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
        this.#logger.warn('could not yet record that the rejoin completed', { reason: errorMessage(error) });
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
      this.#logger.warn('could not assign a new incarnation to the data directory', { reason: errorMessage(error) });
    });
  }
}

import { encodeBase64url } from '@lic/core/internal';
import { ledgerVersions } from '@lic/core/internal/ledger';
import { errorMessage, LicError, type Logger, type Runtime } from '@lic/interfaces';
import type {
  DocumentChange,
  HostingStorage,
  Sharing,
  SharingProblem,
  StoredCustomer,
  TakeRefusal,
  Tenure,
  TenureHolder,
  UsageFileChoice,
} from '../hosting-storage.ts';
import { checkedName } from '../names.ts';
import { Confirmer } from './confirmer.ts';
import { sharedLimits } from './shared-limits.ts';
import type { DocumentKey, LoadedCustomer, SharedStore, StoreState, Takeover } from './shared-store.ts';
import { SpaceWatch } from './space-watch.ts';
import { batchesOf, type StoreBatches } from './store-batches.ts';
import { planTakeover } from './takeover-rules.ts';
import { loadTenureStorage } from './tenure-storage.ts';
import { TenureWriter } from './tenure-writer.ts';
import { Tenures } from './tenures.ts';

/** Options of {@link openSharedStorage}. */
export interface SharedStorageOptions {
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** Says that the store was restored or has lost commits, so that every customer's server recovers. */
  readonly isRestored?: boolean | undefined;
  /** The highest ledger version that this process knows. Default: that of this version of lic. */
  readonly ledgerVersionMax?: number | undefined;
}

const tokenBytes = 12;
/** A change of a document is given up after other processes have come in between so often. */
const swapsMax = 20;

/**
 * Joins the processes that share a store. The store decides which of them may grant a customer's seats, so they need no
 * election. The storage closes the store, also if it can't be opened.
 *
 * @throws `STORE_VERSION` if the customers' servers are newer than this process, and the errors of the store.
 */
export async function openSharedStorage(
  store: SharedStore,
  options: SharedStorageOptions,
): Promise<HostingStorage & { readonly sharing: Sharing }> {
  const storage = new SharedStorage(store, options);
  try {
    if (options.isRestored === true) await store.declareRestore();
    await storage.start();
    return storage;
  } catch (error) {
    await store.close();
    throw error;
  }
}

class SharedStorage implements HostingStorage, Sharing {
  readonly name: string;
  readonly sharing: Sharing = this;
  readonly #store: SharedStore;
  readonly #options: SharedStorageOptions;
  readonly #batches: StoreBatches;
  readonly #tenures = new Tenures();
  readonly #confirmer: Confirmer;
  readonly #space: SpaceWatch;
  /** The last write of each document that is being written. */
  readonly #writes = new Map<string, Promise<void>>();
  #spreadAtMs = Number.NEGATIVE_INFINITY;
  #closing: Promise<void> | undefined;

  constructor(store: SharedStore, options: SharedStorageOptions) {
    const { runtime, logger, ledgerVersionMax = ledgerVersions.max } = options;
    this.name = store.name;
    this.#space = new SpaceWatch({ runtime, logger, storage: this });
    this.#store = store;
    this.#options = options;
    this.#batches = batchesOf(store, this.#space);
    this.#confirmer = new Confirmer({ runtime, logger, store, tenures: this.#tenures, ledgerVersionMax });
  }

  get processId(): string {
    return this.#confirmer.processId;
  }

  get lossNoticedAtMs(): number {
    return this.#confirmer.state.epoch;
  }

  get problems(): readonly SharingProblem[] {
    const isSpread = this.#options.runtime.monotonic() - this.#spreadAtMs < sharedLimits.spreadWithinMs;
    const problems = [...this.#confirmer.problems];
    if (this.#space.isFull) problems.push('storageFull');
    if (isSpread) problems.push('spread');
    return problems;
  }

  get isReady(): boolean {
    return this.#closing === undefined && this.#confirmer.problems.length === 0;
  }

  get isHealthy(): boolean {
    const { problems, state } = this.#confirmer;
    if (problems.some((problem) => problem !== 'clockDiffers')) return false;
    // If it is the database's clock that is wrong, no process is ready, and each must keep the customers that it has.
    const hasReadyPeer = state.others.some(({ isReady, silentMs }) => isReady && silentMs < sharedLimits.aliveMs);
    return problems.length === 0 || !hasReadyPeer;
  }

  start(): Promise<void> {
    return this.#confirmer.start();
  }

  now(): number {
    return this.#confirmer.clock.now();
  }

  confirmReads(): Promise<boolean> {
    return this.#confirmer.confirmReads();
  }

  /** After an outage of the store every owner looks silent, so a process counts only the time in which it could write. */
  async orphans(except: ReadonlySet<string>): Promise<readonly string[]> {
    if (!this.isReady) return [];
    const holdMsMax = Math.floor(this.#confirmer.steadyMs);
    const { orphansAtOnceMax } = sharedLimits;
    const labels = await this.#store.orphans({ holdMsMax, countMax: orphansAtOnceMax + except.size });
    return labels.filter((label) => !except.has(label)).slice(0, orphansAtOnceMax);
  }

  async read(name: string): Promise<Uint8Array | undefined> {
    return this.#store.readDocument({ label: null, name: checkedName(name) });
  }

  /** Writes of one document run in the order of their calls. */
  async write(name: string, contents: Uint8Array): Promise<void> {
    const key = { label: null, name: checkedName(name) };
    const write = (): Promise<void> => this.#update(key, () => contents);
    const written = this.#writes.get(name)?.then(write, write) ?? write();
    this.#writes.set(name, written);
    try {
      await written;
    } finally {
      if (this.#writes.get(name) === written) this.#writes.delete(name);
    }
  }

  customer(label: string): StoredCustomer {
    checkedName(label);
    return {
      read: async (name) => this.#store.readDocument({ label, name: checkedName(name) }),
      update: async (name, change) => this.#update({ label, name: checkedName(name) }, change),
      hasLog: async () => (await this.#batches.describe.add(label))?.hasLog === true,
    };
  }

  async take(label: string, holder: TenureHolder): Promise<Tenure | TakeRefusal> {
    const mayTake = (): boolean => this.isReady && !this.#tenures.isDoubtful(label);
    if (!mayTake()) return 'unready';
    const row = await this.#batches.describe.add(checkedName(label));
    const plan = planTakeover(row, { processId: this.processId, readyMs: this.#confirmer.readyMs });
    if (plan.kind === 'tooSoon') return 'elsewhere';
    // On a full disk the owner still confirms heartbeats, but a holder would need a new entry to resume here.
    if (plan.kind === 'depose' && !(await this.#space.hasRoom())) return 'unready';
    if (!mayTake()) return 'unready';

    const { state } = this.#confirmer;
    const token = encodeBase64url(this.#options.runtime.random(tokenBytes));
    const { expectedTerm, contests } = plan;
    const takeover = { label, epoch: state.epoch, expectedTerm, token, owner: this.processId, contests };
    const writer = this.#writerFor(takeover, holder);
    try {
      if (!(await this.#batches.take.add(takeover))) return 'elsewhere';
    } catch (error) {
      this.#tenures.releaseLater(writer);
      throw error;
    }
    // A tenure of an earlier store epoch would be judged against rows that were restored.
    if (state.epoch !== this.lossNoticedAtMs) return 'unready';
    this.#tenures.add(writer);
    if (contests >= sharedLimits.spreadContests) this.#noteSpread(label);
    return this.#tenureOf(writer, { state, wasInUse: row?.isInUse === true });
  }

  labels(): AsyncIterable<string> {
    return this.#store.labels();
  }

  async pruneUsage(label: string, choose: UsageFileChoice): Promise<number> {
    const names = choose((await this.#store.listFiles?.(checkedName(label))) ?? []);
    if (names.length === 0) return 0;
    return (await this.#store.pruneFiles?.(label, names, this.#confirmer.state.epoch)) ?? 0;
  }

  close(): Promise<void> {
    this.#confirmer.stop();
    this.#tenures.endAll();
    this.#closing ??= this.#store.close();
    return this.#closing;
  }

  #writerFor({ label, epoch, expectedTerm, token }: Takeover, holder: TenureHolder): TenureWriter {
    return new TenureWriter({
      label,
      epoch,
      token,
      holder,
      term: expectedTerm + 1,
      send: (change) => this.#batches.write.add(change),
      onConfirmWanted: (writer) => {
        this.#tenures.awaitConfirmation(writer);
        this.#confirmer.hurry();
      },
      onFailed: (writer, error) => this.#giveUp(writer, error),
    });
  }

  async #tenureOf(
    writer: TenureWriter,
    { state, wasInUse }: { readonly state: StoreState; readonly wasInUse: boolean },
  ): Promise<Tenure | TakeRefusal> {
    const stored = this.customer(writer.mark.label);
    const load = () => writer.unlessEnded(() => this.#load(writer));
    const storage = await loadTenureStorage({ store: this.#store, writer, stored, load }).catch((error: unknown) =>
      this.#giveUp(writer, error),
    );
    if (storage === undefined) return 'unready';
    const confirmer = this.#confirmer;
    return {
      storage,
      lossNoticedAtMs: state.epoch,
      lossAgeMs: Math.max(0, state.nowMs - state.epoch),
      get ledgerVersionMax() {
        return confirmer.usableLedgerVersion;
      },
      get hasEnded() {
        return writer.hasEnded;
      },
      release: (hasSessions) =>
        writer
          .unlessEnded(() => writer.release(hasSessions ?? wasInUse))
          .then(
            () => this.#tenures.end(writer),
            (error: unknown) => this.#giveUp(writer, error),
          ),
    };
  }

  /** Only this tenure writes under its token, so a read that shows the token shows all of the former owner's writes. */
  async #load(writer: TenureWriter): Promise<LoadedCustomer> {
    const { label, token, lastIndex } = writer.mark;
    const loaded = await this.#batches.load.add(label);
    if (loaded?.token === token && loaded.lastIndex >= lastIndex) return loaded;
    throw new LicError('STORE_IN_USE', `Another process has taken over the customer ${label}.`, { retryable: true });
  }

  #giveUp(writer: TenureWriter, error: unknown): undefined {
    if (writer.hasEnded) return;
    this.#options.logger.warn('the process is releasing a customer', {
      customer: writer.mark.label,
      why: errorMessage(error),
    });
    this.#tenures.giveUp(writer);
    this.#confirmer.hurry();
  }

  #noteSpread(label: string): void {
    const { runtime, logger } = this.#options;
    this.#spreadAtMs = runtime.monotonic();
    logger.warn(
      'a load balancer is spreading one customer across several processes; configure it to hash on the TLS server name',
      {
        customer: label,
      },
    );
  }

  async #update(key: DocumentKey, change: DocumentChange): Promise<void> {
    for (let swaps = 0; swaps < swapsMax; swaps++) {
      const stored = await this.#store.readDocument(key);
      const contents = change(stored);
      if (contents === undefined) return;
      if (await this.#space.watch(this.#store.swapDocument(key, stored, contents))) return;
    }
    throw new LicError(
      'STORE_IN_USE',
      `Could not update the document ${key.name}, because other processes repeatedly modified it at the same time.`,
      { retryable: true },
    );
  }
}

import { LicError, type LogStore, type Member, type PeerId, type Runtime, type StoreContents } from '@lic/interfaces';
import { SerialQueue } from '@lic/runtime/internal/async';
import {
  type DirectoryRecord,
  encodeDirectoryRecord,
  type FormedRecord,
  generateId,
  isPartial,
  isSameFormed,
  readDirectoryRecord,
} from './directory-record.ts';

/** The contents of a data directory. `data`: a log, but no record of its triad. */
export type DirectoryKind = 'empty' | 'data' | 'formed';

/**
 * The stored record of this server's data directory. Changes are made one at a time, and are durable before any peer is
 * notified.
 */
export class DirectoryRecordStore {
  readonly #store: LogStore;
  readonly #runtime: Runtime;
  readonly #hasData: boolean;
  #record: DirectoryRecord;
  readonly #changes = new SerialQueue();

  private constructor(parts: {
    readonly store: LogStore;
    readonly runtime: Runtime;
    readonly hasData: boolean;
    readonly record: DirectoryRecord;
  }) {
    this.#store = parts.store;
    this.#runtime = parts.runtime;
    this.#hasData = parts.hasData;
    this.#record = parts.record;
  }

  /**
   * Reads the directory's record. A new or damaged directory gets a new incarnation, and with it no vote: its server
   * may have forgotten an earlier vote (guarantee I8 No vote after data loss).
   */
  static async open(store: LogStore, contents: StoreContents, runtime: Runtime): Promise<DirectoryRecordStore> {
    const found = await readDirectoryRecord(store);
    const { vote, snapshot, entries, damage } = contents;
    const isUsed = damage !== undefined || vote.term > 0 || snapshot !== undefined || entries.length > 0;
    const hasData = isUsed && found?.formed === undefined;
    const fresh: DirectoryRecord = { incarnation: generateId(runtime) };
    const recordStore = new DirectoryRecordStore({ store, runtime, hasData, record: found ?? fresh });
    // Nothing is written into a directory of unknown origin, whose data may be needed. A server that recovers is alone:
    // no other server relies on its earlier votes.
    const isRenewed = found === undefined || (damage !== undefined && found.recovering !== true);
    if (!hasData && isRenewed) {
      await recordStore.#change((record) => ({ ...record, incarnation: fresh.incarnation }), { always: true });
    }
    return recordStore;
  }

  get record(): DirectoryRecord {
    return this.#record;
  }

  get kind(): DirectoryKind {
    if (this.#record.formed !== undefined) return 'formed';
    return this.#hasData ? 'data' : 'empty';
  }

  /**
   * The offer that this server makes: the stored offer if nothing has changed, else an offer with a new instance. `by`:
   * this server's key, for an offer without the third server.
   */
  async offer(members: readonly Member[], licenseHash: string, isNew: boolean, by?: PeerId): Promise<FormedRecord> {
    const record = await this.#change((before) => {
      assertEmpty(this.kind);
      const instanceBefore = before.offer?.formation.instance;
      const of = (instance: string): FormedRecord => ({
        formation: { instance, members: [...members] },
        licenseHash,
        isNew,
      });
      if (instanceBefore !== undefined && isSameFormed(before.offer, of(instanceBefore))) return before;
      const { offeredBy: _, ...rest } = before;
      return { ...rest, offer: of(generateId(this.#runtime)), ...(by === undefined ? {} : { offeredBy: by }) };
    });
    return record.offer as FormedRecord;
  }

  /**
   * Stores another server's offer. Throws if it does not name this directory, where the directory is not empty, and
   * where a third server's offer to form with two is stored, since those two may form at any moment.
   */
  async agree(offer: FormedRecord, self: PeerId, from: PeerId): Promise<void> {
    await this.#change((before) => {
      assertEmpty(this.kind);
      if (before.rejoining !== undefined)
        throw new LicError(
          'OFFER_REFUSED',
          `This server is already joining the existing triad instance on ${before.rejoining.server}.`,
        );
      const own = offer.formation.members.find(({ id }) => id === self);
      if (own?.incarnation !== before.incarnation) {
        throw new LicError(
          'OFFER_OUTDATED',
          "The request to form a triad is outdated: this server's data directory has been replaced since the request was made.",
          {
            retryable: true,
          },
        );
      }
      if (isPartial(before.offer) && before.offeredBy !== from) {
        throw new LicError(
          'OFFER_PENDING',
          'An operator has already instructed this server to form a triad with another peer.',
          {
            retryable: true,
          },
        );
      }
      if (isSameFormed(before.offer, offer)) return before;
      const { offeredBy: _, ...rest } = before;
      return { ...rest, offer, ...(isPartial(offer) ? { offeredBy: from } : {}) };
    });
  }

  /** Records that the triad has formed. Does nothing unless it formed with the stored offer. */
  async confirm(formed: FormedRecord): Promise<void> {
    await this.#change((before) => {
      if (this.kind !== 'empty' || !isSameFormed(before.offer, formed)) return before;
      return { incarnation: before.incarnation, formed };
    });
  }

  /**
   * Joins the triad of a peer that has formed. With the stored offer this server is a founding member, otherwise a
   * learner with a new incarnation.
   */
  async join(formed: FormedRecord): Promise<void> {
    await this.confirm(formed);
    await this.#change((before) => {
      if (this.kind !== 'empty') return before;
      const { rejoining } = before;
      return { incarnation: generateId(this.#runtime), formed, ...(rejoining && { rejoining }) };
    });
  }

  /**
   * An operator has said that the other servers are lost: begins a new triad instance with this server as its only
   * member (guarantee M5 Recovery). Idempotent until {@link DirectoryRecordStore.recovered}.
   * `licenseHash`: for a directory without a record.
   */
  async recover(self: PeerId, licenseHash: string): Promise<void> {
    await this.#change((before) => {
      if (before.recovering === true) return before;
      const { incarnation } = before;
      const formation = { instance: generateId(this.#runtime), members: [{ id: self, incarnation }] };
      const formed = { formation, licenseHash: before.formed?.licenseHash ?? licenseHash, isNew: false };
      return { incarnation, formed, recovering: true };
    });
  }

  /**
   * Generates a new incarnation for a directory that is an older copy, so that it has no vote after a restart either
   * (guarantee I8 No vote after data loss).
   */
  async renew(): Promise<void> {
    await this.#change((before) => ({ ...before, incarnation: generateId(this.#runtime) }));
  }

  /** The recovery is in the log, so other servers may become members. */
  async recovered(): Promise<void> {
    await this.#change((before) => {
      if (before.recovering !== true) return before;
      const { recovering: _, ...rest } = before;
      return rest;
    });
  }

  /** This server votes in the instance that it has rejoined, so its log now ties it to that instance. */
  async rejoined(): Promise<void> {
    await this.#change((before) => {
      const { rejoining, ...rest } = before;
      return rejoining === undefined ? before : rest;
    });
  }

  #change(edit: (before: DirectoryRecord) => DirectoryRecord, { always = false } = {}): Promise<DirectoryRecord> {
    return this.#changes.run(async () => {
      const after = edit(this.#record);
      if (after === this.#record && !always) return after;
      await this.#store.saveOwner(encodeDirectoryRecord(after));
      this.#record = after;
      return after;
    });
  }
}

function assertEmpty(kind: DirectoryKind): void {
  if (kind === 'formed') throw new LicError('ALREADY_FORMED', 'This server already belongs to a triad.');
  if (kind === 'data')
    throw new LicError('FOLDER_NOT_EMPTY', "This server already has data from a triad, so it can't form a new triad.");
}

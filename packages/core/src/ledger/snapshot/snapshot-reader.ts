import { isLicError, LicError } from '@lic/interfaces';
import type { License } from '../../license/license.ts';
import { combineLicenses } from '../../license/license-set.ts';
import { allSteps } from '../../steps/all-steps.ts';
import { linkBorrow, newBorrow } from '../borrows/borrow-records.ts';
import { linkLapsedBorrow, newLapsedBorrow } from '../borrows/lapsed-borrows.ts';
import { linkGrant, newGrant } from '../checkout/grants.ts';
import { linkQueuedCheckout, newQueuedCheckout } from '../checkout/queue.ts';
import { type LedgerVersionRange, ledgerVersions } from '../contract/ledger-versions.ts';
import { linkDenied, newDenied } from '../denials/repeated-denials.ts';
import { newConsumption } from '../meters/meters.ts';
import { linkLinger, newLinger } from '../pools/lingering.ts';
import { linkMeter, newMeter } from '../pools/meter-records.ts';
import { linkNamedSeat, newNamedSeat } from '../pools/named-users.ts';
import { featureOf, newPool } from '../pools/pools.ts';
import { shareOf } from '../pools/shares.ts';
import { newEndedSession } from '../sessions/ended-sessions.ts';
import { linkResult, newResult } from '../sessions/remembered-results.ts';
import { newSession } from '../sessions/sessions.ts';
import { streamGlobals, unknownSnapshot } from '../state/ledger-globals.ts';
import { LedgerState } from '../state/ledger-state.ts';
import { streamPiece, withPiece } from '../state/policy-parts.ts';
import { type FieldsOf, readRecord } from '../state/record-fields.ts';
import { kinds } from '../state/record-kinds.ts';
import type { LedgerRecord } from '../state/records.ts';
import { fitPools } from '../terms/fit-pools.ts';
import { isSweepLeft } from '../terms/sweep.ts';
import { ByteReader } from './byte-reader.ts';
import { directoryTag } from './directory-blocks.ts';
import { personalKeysTag } from './personal-key-blocks.ts';
import { policyPartTag } from './policy-part-blocks.ts';
import { endTag, kindsOf, snapshotFormats, snapshotMagic } from './snapshot-writer.ts';

/** An upper bound for any block. The largest is the first, with the licenses of one command and a policy. */
const blockBytesMax = 16 * 1024 * 1024;

/** `LedgerOptions` describes these. */
interface ReadOptions {
  readonly readLicense?: ((text: string) => License) | undefined;
  readonly runInSlices?: ((work: Generator<void, void>) => Promise<void> | void) | undefined;
}

/**
 * Reads a snapshot into a new state as its chunks arrive, wherever they were split. Throws `SNAPSHOT_INVALID` if it is
 * incomplete or its records don't match the hash in its head, and `LEDGER_VERSION` if its ledger version or format is
 * unknown.
 */
export async function readSnapshot(
  chunks: AsyncIterable<Uint8Array>,
  versions: LedgerVersionRange = ledgerVersions,
  { readLicense, runInSlices = allSteps }: ReadOptions = {},
): Promise<LedgerState> {
  const reader = new SnapshotReader(versions, readLicense);
  // One reused buffer joins the rest of a chunk with the next chunk.
  let buffer = new Uint8Array(0);
  let pending = 0;
  function* takePending(): Generator<void, void> {
    const taken = yield* takeBlocks(buffer.subarray(0, pending), reader);
    if (taken > 0) buffer.copyWithin(0, taken, pending);
    pending -= taken;
  }
  for await (const chunk of chunks) {
    const length = pending + chunk.length;
    if (length > buffer.length) {
      const grown = new Uint8Array(Math.max(length, 2 * buffer.length));
      grown.set(buffer.subarray(0, pending));
      buffer = grown;
    }
    buffer.set(chunk, pending);
    pending = length;
    try {
      await runInSlices(takePending());
    } catch (cause) {
      throw readError(cause);
    }
  }
  try {
    if (pending > 0) throw new RangeError('bytes after the last whole block');
    return reader.end();
  } catch (cause) {
    throw readError(cause);
  }
}

/** Reads all complete blocks. Returns their length in bytes. */
function* takeBlocks(bytes: Uint8Array<ArrayBuffer>, reader: SnapshotReader): Generator<void, number> {
  let at = 0;
  while (bytes.length - at >= 4) {
    const length = new DataView(bytes.buffer, bytes.byteOffset + at).getUint32(0, true);
    if (length > blockBytesMax) throw new RangeError('a block longer than any is written');
    if (bytes.length - at - 4 < length) break;
    yield* reader.block(bytes.subarray(at + 4, at + 4 + length));
    at += 4 + length;
  }
  return at;
}

function readError(cause: unknown): LicError {
  if (isLicError(cause, 'LEDGER_VERSION')) return cause;
  const what = cause instanceof Error ? cause.message : String(cause);
  const message = `The snapshot of the ledger is damaged or incomplete: ${what}. Fetch it again from a peer.`;
  return new LicError('SNAPSHOT_INVALID', message, { cause });
}

/** Reads a snapshot block by block. A block is a small unit of work, except for the first one's policy. */
class SnapshotReader {
  readonly #state: LedgerState;
  readonly #source = new ByteReader({
    session: (serial) => referred(this.#state.sessions.get(serial), 'session'),
    pool: (serial) => referred(this.#state.pools.get(serial), 'pool'),
    share: (pool, serial, key) => shareOf(this.#state, pool, key, serial),
  });
  #hash = '';
  #counts = new Map<LedgerRecord['kind'], number>();
  #hasHead = false;
  #hasPools = false;
  #hasEnd = false;
  #kind = -1;
  #serial = 0;

  constructor(versions: LedgerVersionRange, readLicense?: (text: string) => License) {
    this.#state = new LedgerState(versions, readLicense);
  }

  *block(bytes: Uint8Array<ArrayBuffer>): Generator<void, void> {
    if (this.#hasEnd) throw new RangeError('a block after the last');
    const source = this.#source;
    source.open(bytes);
    if (!this.#hasHead) {
      yield* this.#readHead();
      return;
    }
    const tag = source.byte();
    if (tag === directoryTag && this.#kind < 0) {
      this.#state.directory.readBlock(source);
      return;
    }
    if (tag === personalKeysTag && this.#kind < 0) {
      this.#state.personalKeys.readBlock(source);
      return;
    }
    if (tag === policyPartTag && this.#kind < 0) {
      this.#state.policyParts = withPiece(this.#state.policyParts, streamPiece(source));
      return;
    }
    if (tag !== kinds.pool) this.#fitPools();
    if (tag === endTag) this.#hasEnd = true;
    else {
      if (tag < this.#kind) throw new RangeError('blocks out of order');
      if (tag > this.#kind) this.#serial = 0;
      this.#kind = tag;
      while (!source.isAtEnd) this.#readRecord(tag);
      this.#state.settle();
      this.#state.offers.clear();
    }
  }

  end(): LedgerState {
    const state = this.#state;
    if (!this.#hasEnd || !this.#source.isAtEnd) throw new RangeError('the end is missing');
    for (const [kind, count] of this.#counts) {
      if (state.table(kind).size !== count) throw new RangeError('records are missing');
    }
    if (state.hash() !== this.#hash)
      throw new RangeError('the records have another hash than the one written with them');
    state.isSweepDue = isSweepLeft(state);
    // The last command before the snapshot has served all queued checkouts that need no seat.
    state.isRescanDue = false;
    return state;
  }

  *#readHead(): Generator<void, void> {
    const source = this.#source;
    const state = this.#state;
    if (source.text() !== snapshotMagic) throw new RangeError('it begins with something else');
    const format = source.uint();
    const { first, terms, current } = snapshotFormats;
    if (format !== first && format !== terms && format !== current) throw unknownSnapshot(`format ${format}`);
    this.#hash = source.text();
    for (const kind of kindsOf(format)) this.#counts.set(kind, source.uint());
    streamGlobals(source, state);
    const text = source.text();
    const others: string[] = [];
    for (let left = format === first ? 0 : source.uint(); left > 0; left--) others.push(source.text());
    if (state.settings !== null) {
      const licenses = [text, ...others].map((one) => state.readLicense(one));
      const set = { license: combineLicenses(licenses), licenses };
      state.setLicense(set, { license: text, others, licenseHash: state.licenseHash });
    }
    const policyText = format === first ? '' : source.text();
    const policyJson = format === first ? '' : source.text();
    if (policyJson !== '') state.adoptPolicy(yield* state.indexPolicy(policyText, policyJson));
    state.seatNames = state.policyNames;
    this.#hasHead = true;
  }

  /** Applies the license's terms once all pools are read. */
  #fitPools(): void {
    const state = this.#state;
    if (this.#hasPools || state.license === null || state.settings === null) return;
    const { serial } = state;
    fitPools(state, state.license, state.settings);
    if (state.serial !== serial) throw new RangeError('a licensed pool is missing');
    if (state.licensed.some(({ isDirty }) => isDirty)) throw new RangeError('a licensed pool that is not as licensed');
    this.#hasPools = true;
  }

  #readRecord(tag: number): void {
    if (!(tag in restored)) throw new RangeError(`records of an unknown kind ${tag}`);
    const kind = tag as LedgerRecord['kind'];
    const { create, link } = restored[kind] as Restored<unknown, LedgerRecord>;
    const state = this.#state;
    const record = create(readRecord(this.#source, kind), state);
    if (record.serial <= this.#serial || record.serial > state.serial) throw new RangeError('records out of order');
    state.restore(record);
    link?.(state, record);
    this.#serial = record.serial;
  }
}

/** How a kind of record is created from its stored fields and indexed. */
interface Restored<Fields, R extends LedgerRecord> {
  create(fields: Fields, state: LedgerState): R;
  link?(state: LedgerState, record: R): void;
}

const restored: { readonly [K in keyof typeof kinds as (typeof kinds)[K]]: Restored<FieldsOf<K>, RecordOf<K>> } = {
  [kinds.pool]: { create: newPool },
  [kinds.session]: { create: newSession, link: (state, session) => state.sessionsById.defer(session) },
  [kinds.endedSession]: {
    create: newEndedSession,
    link(state, ended) {
      state.endedById.defer(ended);
      if (ended.reason === 'denied') state.deniedSessions.add(ended);
    },
  },
  [kinds.grant]: { create: newGrant, link: linkGrant },
  // A feature that is no longer licensed may keep its queue until the next sweep.
  [kinds.queued]: {
    create: (fields, state) => newQueuedCheckout(fields, featureOf(state, fields.feature)),
    link: linkQueuedCheckout,
  },
  [kinds.result]: { create: newResult, link: (_state, result) => linkResult(result) },
  [kinds.linger]: { create: newLinger, link: linkLinger },
  [kinds.borrow]: { create: newBorrow, link: linkBorrow },
  [kinds.meter]: { create: newMeter, link: linkMeter },
  [kinds.namedSeat]: { create: newNamedSeat, link: (_state, seat) => linkNamedSeat(seat) },
  [kinds.consumption]: {
    create: newConsumption,
    link: (state, consumption) => state.consumptionsById.set(consumption.id, consumption),
  },
  [kinds.denied]: { create: newDenied, link: linkDenied },
  [kinds.lapsedBorrow]: { create: newLapsedBorrow, link: linkLapsedBorrow },
};

type RecordOf<K extends keyof typeof kinds> = Extract<LedgerRecord, { readonly kind: (typeof kinds)[K] }>;

function referred<R>(record: R | undefined, what: string): R {
  if (record === undefined) throw new RangeError(`a reference to a ${what} that is missing`);
  return record;
}

import { sep } from 'node:path';
import { errorMessage, LicError, type Runtime } from '@lic/interfaces';
import { isRequestDocument } from '../requests.ts';
import { Checksums, sizeOf } from './checksums.ts';
import {
  assertLive,
  type CopyRecord,
  type LockedPlace,
  type ReadPlace,
  type StoragePlace,
  type StoredItem,
} from './storage-place.ts';

/** A target gets its items in batches of about this size. */
const batch = { itemsMax: 200, bytesMax: 1_048_576 };

/** Options of {@link copyStorage}. */
export interface CopyOptions {
  readonly runtime: Pick<Runtime, 'random'>;
  /** Whether to retire the source, so that the copy need not count as restored. */
  readonly isMove: boolean;
}

/** What {@link copyStorage} has copied. */
export interface CopiedStorage {
  readonly customers: number;
  /** The labels of the customers whose logs are damaged. The copy has the readable part of each. */
  readonly damaged: readonly string[];
  /** Whether each customer's server recovers when the target is served. */
  readonly isRestore: boolean;
}

type Contents = Omit<CopiedStorage, 'isRestore'>;

/**
 * Copies all hosted seats into a place that has none, or is retired. An interrupted call can be repeated.
 *
 * The target is unfinished until it is verified and durable, and in a move until the source is retired. So no crash
 * leaves a part that can be served, or two places that both grant without a recovery.
 */
export async function copyStorage(
  source: StoragePlace,
  target: StoragePlace,
  { runtime, isMove }: CopyOptions,
): Promise<CopiedStorage> {
  if (`${target.name}${sep}`.startsWith(`${source.name}${sep}`))
    throw new LicError(
      'STORE_MISUSE',
      `${target.name} is the same as the source location, or is inside it. Specify a different target.`,
    );
  const found = await source.read(async ({ state }) => state);
  if (isMove && found?.kind === 'retired') {
    const contents = await target.read((place) => contentsIfUnfinished(place, found.copy, target.name));
    if (contents !== undefined) return finish(target, found.copy, contents);
  }
  assertLive(source.name, found);

  const id = Buffer.from(runtime.random(16)).toString('hex');
  const copy: CopyRecord = { id, from: source.name, to: target.name, isMove };
  // This check is repeated under the target's lock. Here it spares the source its own lock.
  await target.read((place) => assertReplaceable(place, copy));
  return isMove ? move(source, target, copy) : backUp(source, target, copy);
}

async function backUp(source: StoragePlace, target: StoragePlace, copy: CopyRecord): Promise<CopiedStorage> {
  const contents = await source.read((from) => {
    assertLive(source.name, from.state);
    return target.change((to) => fill(from, to, copy));
  });
  return finish(target, copy, contents);
}

async function move(source: StoragePlace, target: StoragePlace, begun: CopyRecord): Promise<CopiedStorage> {
  let mayBeRetired = false;
  try {
    const { copy, contents } = await source.change(async (from) => {
      assertLive(source.name, from.state);
      const record = { ...begun, lossNoticedAtMs: from.state.lossNoticedAtMs };
      const filled = await target.change((to) => fill(from, to, record));
      mayBeRetired = true;
      await from.setState({ kind: 'retired', copy: record });
      return { copy: record, contents: filled };
    });
    return await finish(target, copy, contents);
  } catch (cause) {
    if (!mayBeRetired) throw cause;
    const message = `The move was interrupted, and both locations may be unusable until you rerun it: ${errorMessage(cause)}`;
    throw new LicError('STORE_INCOMPLETE', message, { cause });
  }
}

async function assertReplaceable(place: ReadPlace, { from, to }: CopyRecord): Promise<void> {
  const { state } = place;
  if (state?.kind === 'live' && (await place.hasCustomers()))
    throw new LicError(
      'STORE_NOT_EMPTY',
      `${to} already contains hosted seats. Specify an empty target; a copy never overwrites data.`,
    );
  // The source of that move may be retired already, and then nothing else can be served.
  if (state?.kind === 'unfinished' && state.copy.isMove && state.copy.from !== from)
    throw new LicError('STORE_NOT_EMPTY', `${to} has an unfinished move from ${state.copy.from}. Rerun that move.`);
}

async function fill(from: ReadPlace, to: LockedPlace, copy: CopyRecord): Promise<Contents> {
  await assertReplaceable(to, copy);
  await to.setState({ kind: 'unfinished', copy });
  await to.clear();

  const written = new Checksums();
  const damaged: string[] = [];
  for await (const items of batchesOf(from.items())) {
    damaged.push(...items.filter((item) => item.kind === 'damage').map(({ label }) => label));
    // A move causes no recovery, so it must lose no entry.
    if (copy.isMove && damaged.length > 0) {
      const message = `The log of ${damaged[0]} is damaged, so nothing was moved. Run \`lic hosting recover\` for that customer first.`;
      throw new LicError('STORE_FAILED', message);
    }
    const permanent = items.filter(isPermanent);
    for (const item of permanent) written.add(item);
    await to.add(permanent);
  }

  const [different] = written.differencesFrom(await checksumsOf(to));
  if (different !== undefined) {
    const whose = different === null ? 'the processes' : `the customer ${different}`;
    throw new LicError(
      'STORE_FAILED',
      `The data read back from ${copy.to} for ${whose} differs from what was written.`,
    );
  }
  return { customers: written.countCustomers(), damaged: damaged.sort() };
}

/** A source is retired only after its target is whole, so a target with the same record only has to be finished. */
async function contentsIfUnfinished(place: ReadPlace, copy: CopyRecord, name: string): Promise<Contents | undefined> {
  // A duplicate of the target has the record too, and only one of them may be served.
  if (!isUnfinished(place, copy) || name !== copy.to) return undefined;
  return { customers: (await checksumsOf(place)).countCustomers(), damaged: [] };
}

async function finish(target: StoragePlace, copy: CopyRecord, contents: Contents): Promise<CopiedStorage> {
  const { lossNoticedAtMs } = copy;
  await target.change(async (place) => {
    if (!isUnfinished(place, copy))
      throw new LicError('STORE_IN_USE', `Another copy operation has modified ${target.name}.`);
    await place.setState({ kind: 'live', lossNoticedAtMs });
  });
  return { ...contents, isRestore: lossNoticedAtMs === undefined };
}

function isUnfinished({ state }: ReadPlace, { id }: CopyRecord): boolean {
  return state?.kind === 'unfinished' && state.copy.id === id;
}

/** Drafts of files, and requests to the source's processes, mean nothing in a copy. */
function isPermanent(item: StoredItem): boolean {
  if (item.kind === 'damage') return false;
  if (item.kind === 'log') return true;
  return !item.name.endsWith('.tmp') && !(item.label === null && isRequestDocument(item.name));
}

async function checksumsOf(place: ReadPlace): Promise<Checksums> {
  const checksums = new Checksums();
  for await (const item of place.items()) checksums.add(item);
  return checksums;
}

async function* batchesOf(items: AsyncIterable<StoredItem>): AsyncGenerator<readonly StoredItem[]> {
  let collected: StoredItem[] = [];
  let bytes = 0;
  for await (const item of items) {
    collected.push(item);
    bytes += sizeOf(item);
    if (collected.length < batch.itemsMax && bytes < batch.bytesMax) continue;
    yield collected;
    collected = [];
    bytes = 0;
  }
  yield collected;
}

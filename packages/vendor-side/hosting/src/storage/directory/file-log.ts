import { basename, dirname } from 'node:path';
import { type FileSystem, LicError, type LogEntry, type OpenFile } from '@lic/interfaces';
import { closeQuietly, readAroundErrors, sealOffset, writeFully } from '@lic/replication/internal';
import { replaceAtomically } from '@lic/runtime/internal/files';
import { systemErrorKind } from '@lic/runtime/internal/system-errors';
import {
  amendmentOf,
  type CustomerLog,
  endOf,
  type LogAmendment,
  type LogContents,
  type LogWriter,
  logInUse,
  logMissing,
  type Salvage,
} from '../customer-log.ts';
import { replaceFile, unlessMissing } from './files.ts';
import { commandsIn, decodeLog, encodeBatch, encodeLog, encodeSeal, type LogEnd, type LogFile } from './log-format.ts';

/** Where a customer's log is. */
export interface LogPlace {
  readonly fileSystem: FileSystem;
  readonly path: string;
  readonly label: string;
}

/** A customer's log in one file. It has a file descriptor only from a writer's first append until that is closed. */
export class FileLog implements CustomerLog {
  readonly #place: LogPlace;
  readonly #inUse: Set<string>;

  /** `inUse` has the labels of the storage's logs that are being written. */
  constructor(place: LogPlace, inUse: Set<string>) {
    this.#place = place;
    this.#inUse = inUse;
  }

  found(proposal: Uint8Array): Promise<Uint8Array> {
    return this.#exclusively(async () => {
      const log = await readLog(this.#place);
      if (log !== undefined) return this.#recordOfWhole(log);
      await this.#place.fileSystem.makeFolder(dirname(this.#place.path));
      await writeLog(this.#place, proposal, { snapshot: undefined, entries: [] });
      return proposal;
    });
  }

  async open(): ReturnType<CustomerLog['open']> {
    const release = this.#acquire();
    try {
      const log = await readLog(this.#place);
      if (log === undefined) throw logMissing(this.#place.label);
      const record = this.#recordOfWhole(log);
      // Damage to a last batch without a seal looks the same. A full disk, the usual cause, must not stop the customer.
      if (log.isTorn)
        await keepTornLog(this.#place, endOf(log.contents).index + 1).catch((error: unknown) => {
          if (systemErrorKind(error) !== 'noSpace') throw error;
        });
      // Without a seal, the last batch may be in the page cache only, and after a failed sync no later one would store
      // it. A new file makes it durable before anybody sees its effects, and drops a torn tail.
      const end = log.isSealed ? log.end : await writeLog(this.#place, record, log.contents);
      return { contents: log.contents, writer: new FileLogWriter(this.#place, { record, end, release }) };
    } catch (error) {
      release();
      throw error;
    }
  }

  /** Keeps everything before the damage, and a copy of the damaged file under a name with `suffix`. */
  salvage(suffix: string, amend?: LogAmendment): Promise<Salvage> {
    const { fileSystem, path } = this.#place;
    return this.#exclusively(async () => {
      const log = await readLog(this.#place);
      const lastIndex = log === undefined ? 0 : endOf(log.contents).index;
      if (log === undefined || log.damageOffset === null) return { damage: null, lastIndex, keptAt: null };
      const damage = `${path} was damaged at byte ${log.damageOffset}.`;
      const keptAt = `${path}.damaged-${suffix}`;
      if (log.record === undefined || lastIndex === 0) {
        // The record goes too, because it may say that an empty log can open immediately.
        await fileSystem.rename(path, keptAt);
        await fileSystem.syncFolder(dirname(path));
        return { damage, lastIndex: 0, keptAt };
      }
      const bytes = await copyLog(this.#place, keptAt).catch((error: unknown) => {
        throw asRefusal(error, path);
      });
      const readable = commandsIn(bytes).filter(({ index }) => index > lastIndex);
      const added = await amendmentOf(
        log.contents,
        { lastIndex: readable.at(-1)?.index ?? lastIndex, readable },
        amend,
      );
      await writeLog(this.#place, log.record, { ...log.contents, entries: [...log.contents.entries, ...added] });
      return { damage, lastIndex, keptAt };
    });
  }

  /** A copy of the record, which does not keep the whole file in memory. Throws `STORE_FAILED` for any damage. */
  #recordOfWhole({ record, damageOffset }: LogFile): Uint8Array {
    if (record !== undefined && damageOffset === null) return record.slice();
    const { path, label } = this.#place;
    const message = `${path} is damaged at byte ${damageOffset}. Run \`lic hosting recover ${label}\` to keep its readable part.`;
    throw new LicError('STORE_FAILED', message, { details: { file: path, offset: damageOffset, label } });
  }

  async #exclusively<Value>(work: () => Promise<Value>): Promise<Value> {
    const release = this.#acquire();
    try {
      return await work();
    } finally {
      release();
    }
  }

  #acquire(): () => void {
    const { label } = this.#place;
    if (this.#inUse.has(label)) throw logInUse(label);
    this.#inUse.add(label);
    return () => void this.#inUse.delete(label);
  }
}

class FileLogWriter implements LogWriter {
  readonly #place: LogPlace;
  readonly #record: Uint8Array;
  readonly #release: () => void;
  #end: LogEnd;
  #file: OpenFile | undefined;

  constructor(place: LogPlace, { record, end, release }: { record: Uint8Array; end: LogEnd; release: () => void }) {
    this.#place = place;
    this.#record = record;
    this.#end = end;
    this.#release = release;
  }

  async append(entries: readonly LogEntry[]): Promise<void> {
    this.#file ??= await this.#place.fileSystem.open(this.#place.path, 'update');
    const { bytes, end } = encodeBatch(entries, this.#end);
    try {
      await writeFully(this.#file, bytes, bytes.length, this.#end.offset);
    } catch (error) {
      // A batch without its end does not count, and the next one overwrites it. But it may have overwritten the seal.
      await writeSeal(this.#file, this.#end).catch(() => {});
      throw asRefusal(error, this.#place.path);
    }
    // The sync runs in the thread pool, so that one customer's write does not delay the others.
    await this.#file.sync();
    this.#end = end;
    // The batch is durable without its seal.
    await writeSeal(this.#file, end).catch(() => {});
  }

  async compact(contents: LogContents): Promise<void> {
    await this.#closeFile();
    this.#end = await writeLog(this.#place, this.#record, contents);
  }

  async close(): Promise<void> {
    await this.#closeFile();
    this.#release();
  }

  async #closeFile(): Promise<void> {
    if (this.#file !== undefined) await closeQuietly(this.#file);
    this.#file = undefined;
  }
}

/** Reads a log file. Undefined if there is none. */
export async function readLog({ fileSystem, path }: Omit<LogPlace, 'label'>): Promise<LogFile | undefined> {
  const file = await unlessMissing(fileSystem.open(path, 'read'));
  if (file === undefined) return undefined;
  try {
    return await decodeLog(file, path);
  } finally {
    await closeQuietly(file);
  }
}

/** Copies a log that is torn at this index. Of such copies, only the oldest and this one stay. */
async function keepTornLog(place: LogPlace, index: number): Promise<void> {
  const { fileSystem, path } = place;
  await copyLog(place, `${path}.torn-${index}`);
  const prefix = `${basename(path)}.torn-`;
  const others = (await fileSystem.list(dirname(path)))
    .filter((name) => name.startsWith(prefix))
    .map((name) => Number(name.slice(prefix.length)))
    .filter((other) => Number.isInteger(other) && other !== index)
    .sort((a, b) => a - b);
  for (const other of others.slice(1)) await fileSystem.remove(`${path}.torn-${other}`);
}

/** Copies a log file durably, and returns its bytes. Sectors that can't be read become zeros. */
async function copyLog({ fileSystem, path }: LogPlace, to: string): Promise<Uint8Array> {
  const file = await fileSystem.open(path, 'read');
  try {
    const bytes = new Uint8Array(await file.sizeBytes());
    await readAroundErrors(file, bytes, 0);
    await replaceFile(fileSystem, to, bytes);
    return bytes;
  } finally {
    await closeQuietly(file);
  }
}

/** Creates or replaces a log file, atomically and durably. */
export async function writeLog(
  { fileSystem, path }: Omit<LogPlace, 'label'>,
  record: Uint8Array,
  contents: LogContents,
): Promise<LogEnd> {
  const { bytes, end } = encodeLog(record, contents);
  await replaceAtomically(fileSystem, { path, draft: `${path}.tmp`, directory: undefined }, async (file) => {
    await writeFully(file, bytes, bytes.length, 0);
    await writeSeal(file, end);
  }).catch((error: unknown) => {
    throw asRefusal(error, path);
  });
  // The log is replaced by now, so a failure of this sync is no refusal.
  await fileSystem.syncFolder(dirname(path));
  return end;
}

/** Converts a lack of space to `STORE_FULL`. That is right only for a step whose failure leaves the log as it was. */
function asRefusal(cause: unknown, path: string): unknown {
  if (systemErrorKind(cause) !== 'noSpace') return cause;
  return new LicError('STORE_FULL', `The disk that contains ${path} is full. Free some space.`, {
    retryable: true,
    cause,
  });
}

function writeSeal(file: OpenFile, end: LogEnd): Promise<void> {
  const seal = encodeSeal(end);
  return writeFully(file, seal, seal.length, sealOffset(end.offset, Number.POSITIVE_INFINITY));
}

import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Runtime } from '@lic/interfaces';
import { termsOf } from '../journal/lines.ts';
import { folders } from '../store/documents.ts';
import { skipDamaged } from '../store/faults.ts';
import { makeWorkDirectory } from './access.ts';
import { copyOf, customerJournal, journalsName, shardOf, workName } from './layout.ts';
import type { OfficeFiles } from './office-files.ts';

/** The stamp of a file that must be read again. */
const unsettled = '?';
/** What the row of a damaged journal has among its hashes. */
const damagedMark = '<damaged>';
/** What the row of a journal that differs from its acknowledged copy has among its hashes. */
const differingMark = '<differing>';
/** What the row of a journal with an erasure has among its hashes. */
const erasedMark = '<erased>';

/** How many journals one audit checks, give or take a shard. It keeps a command's time independent of the office's size. */
const auditedJournalsMax = 1_000;
const auditEveryMs = 5_000;
/** The file that names the shard at which the last audit of any process stopped. */
const lastAuditedName = 'last-audited';

/**
 * Finds the journals that mention a term. It is a cache outside git that needs no lock, and may be deleted at any time.
 *
 * Each shard has a table. A row has a journal's path, its stamp (inode, size and times), and the hashes of its terms.
 * The last line has the length of the rows, and the stamp of the shard's directory. Git and the office replace a file
 * instead of writing into it, which changes that stamp. So a search checks 256 stamps, and reads only changed journals.
 * Each stamp covers the acknowledged copy too. An editor may write in place, so an *audit* also checks the journals'
 * own stamps: at the first search, and then every few seconds, each time for the shards after the last audit's. Before
 * an answer that depends on all journals, a *full audit* checks every shard.
 */
export class JournalIndex {
  readonly #office: string;
  readonly #files: OfficeFiles;
  readonly #path: string;
  readonly #runtime: Runtime;
  /** The stamps in each shard's table, with the table's hash. */
  readonly #parsed = new Map<string, { readonly hash: string; readonly stamps: ReadonlyMap<string, string> }>();
  readonly #isServing: () => boolean;
  #lastAudited: string | undefined;
  #nextAuditAtMs = -Infinity;
  #nextFullAuditAtMs = -Infinity;

  constructor(files: OfficeFiles, runtime: Runtime, isServing: () => boolean) {
    this.#isServing = isServing;
    this.#office = files.path;
    this.#files = files;
    this.#path = join(files.path, workName, 'index');
    this.#runtime = runtime;
  }

  /** All journals with one of these terms, and rarely another one. */
  async search(terms: readonly string[]): Promise<string[]> {
    return terms.length === 0 ? [] : this.#find([...new Set(terms)].map(hashOf));
  }

  /** The journals that were damaged when they were last read. */
  async damaged(): Promise<string[]> {
    await this.auditAll();
    return this.#find([damagedMark]);
  }

  /** The journals that differed from their acknowledged copies when they were last read, except damaged ones. */
  differing(): Promise<string[]> {
    return this.#find([differingMark]);
  }

  /** The journals that had an erasure when they were last read, except damaged ones. */
  erased(): Promise<string[]> {
    return this.#find([erasedMark]);
  }

  /** The stamps of all journals by their names, a shard at a time. An unsettled one is empty. */
  async *stamps(): AsyncGenerator<ReadonlyMap<string, string>> {
    await this.auditAll();
    await this.#audit();
    for (const shard of await this.#files.shards()) {
      const rows = await this.#rows(shard);
      const [hash, known] = [hashOf(rows), this.#parsed.get(shard)];
      const stamps = known?.hash === hash ? known.stamps : stampsIn(rows);
      this.#parsed.set(shard, { hash, stamps });
      yield stamps;
    }
  }

  /**
   * Checks every journal, unless it has just done so, and returns whether it did. A service never does, since any
   * visitor could cause that work, and its other audits go on anyway.
   */
  async auditAll(): Promise<boolean> {
    if (this.#isServing() || this.#runtime.monotonic() < this.#nextFullAuditAtMs) return false;
    for (const shard of await this.#files.shards()) {
      // On FAT under Windows, a new file does not change its directory's stamp.
      const isComplete = (await this.#auditShard(shard)) === (await this.#files.journalsIn(shard)).length;
      if (!isComplete) await this.#update(shard, (await this.#rows(shard)).toString());
    }
    this.#nextFullAuditAtMs = this.#runtime.monotonic() + auditEveryMs;
    this.#nextAuditAtMs = this.#nextFullAuditAtMs;
    return true;
  }

  /** Checks the journals of these customers. */
  async auditCustomers(customers: Iterable<string>): Promise<void> {
    for (const customer of customers) {
      const shard = shardOf(customer);
      const start = `${customerJournal(customer)}\t`;
      if (!existsSync(this.#tablePath(shard))) continue;
      const rows = (await this.#rows(shard)).toString();
      if (rows.split('\n').some((row) => row.startsWith(start) && this.#isOutdated(row)))
        await this.#update(shard, rows);
    }
  }

  async #find(hashes: readonly string[]): Promise<string[]> {
    await this.#audit();
    const files: string[] = [];
    for (const shard of await this.#files.shards()) {
      const rows = await this.#rows(shard);
      for (const hash of hashes)
        for (let at = rows.indexOf(hash); at !== -1; at = rows.indexOf(hash, at + 1)) {
          const start = rows.lastIndexOf('\n', at) + 1;
          files.push(rows.toString('utf8', start, rows.indexOf('\t', start)));
        }
    }
    return files;
  }

  async #audit(): Promise<void> {
    if (this.#runtime.monotonic() < this.#nextAuditAtMs) return;
    this.#nextAuditAtMs = this.#runtime.monotonic() + auditEveryMs;
    const path = join(this.#path, lastAuditedName);
    const last = this.#lastAudited ?? attempt(() => readFileSync(path, 'utf8')) ?? '';
    const shards = await this.#files.shards();
    let audited = 0;
    for (const shard of [...shards.filter((one) => one > last), ...shards.filter((one) => one <= last)]) {
      audited += await this.#auditShard(shard);
      if (audited < auditedJournalsMax) continue;
      this.#lastAudited = shard;
      // In a group's office, the file may belong to another account.
      attempt(() => rmSync(path, { force: true }));
      attempt(() => writeFileSync(path, shard, { flag: 'wx' }));
      return;
    }
  }

  /** Returns the number of journals that it has checked. */
  async #auditShard(shard: string): Promise<number> {
    const rows = (await this.#rows(shard)).toString();
    const lines = rows.split('\n').slice(0, -1);
    if (lines.some((row) => this.#isOutdated(row))) await this.#update(shard, rows);
    return lines.length;
  }

  #isOutdated(row: string): boolean {
    const [file = '', stamp] = row.split('\t', 2);
    return stamp !== this.#stamp(file);
  }

  /** A release that knows fewer terms may share the directory, so each version of `termsOf` has its own tables. */
  #tablePath(shard: string): string {
    return join(this.#path, `${shard}-v3`);
  }

  async #rows(shard: string): Promise<Buffer> {
    const table = attempt(() => readFileSync(this.#tablePath(shard))) ?? Buffer.alloc(0);
    const rows = table.subarray(0, table.lastIndexOf('\n') + 1);
    const [length, stamp] = table.toString('utf8', rows.length).split('\t');
    if (length !== String(rows.length)) return this.#update(shard, '');
    // An editor may repair a journal in place, which leaves the directory's stamp as it is.
    const damaged = rows.includes(damagedMark)
      ? rows
          .toString()
          .split('\n')
          .filter((row) => row.includes(damagedMark))
      : [];
    const isRepaired = damaged.some((row) => this.#isOutdated(row));
    return stamp === this.#stamp(`${journalsName}/${shard}`) && !isRepaired
      ? rows
      : this.#update(shard, rows.toString());
  }

  async #update(shard: string, oldRows: string): Promise<Buffer> {
    const draft = join(this.#path, `${shard}.${Buffer.from(this.#runtime.random(8)).toString('hex')}`);
    try {
      const startMs = attempt(() => this.#create(draft));
      const directoryStamp = this.#stamp(`${journalsName}/${shard}`, startMs);
      const known = new Map(oldRows.split('\n').map((row) => [row.split('\t', 1)[0], row.split('\t').slice(1)]));
      const lines = (await this.#files.journalsIn(shard)).map((file) => {
        const stamp = this.#stamp(file, startMs);
        const [oldStamp, ...old] = known.get(file) ?? [];
        const hashes = stamp !== unsettled && stamp === oldStamp ? old : this.#hashesIn(file, old);
        return `${[file, stamp, ...hashes].join('\t')}\n`;
      });
      const rows = Buffer.from(lines.join(''));
      if (startMs !== undefined)
        attempt(() => {
          writeFileSync(draft, Buffer.concat([rows, Buffer.from(`${rows.length}\t${directoryStamp}`)]));
          renameSync(draft, this.#tablePath(shard));
        });
      return rows;
    } finally {
      attempt(() => rmSync(draft, { force: true }));
    }
  }

  /** Creates an empty file, and returns the time by the file system's clock. */
  #create(draft: string): number {
    if (!existsSync(this.#path)) {
      makeWorkDirectory(this.#path);
      writeFileSync(join(this.#path, '.gitignore'), '*\n');
    }
    writeFileSync(draft, '', { flag: 'wx' });
    return statSync(draft).ctimeMs;
  }

  /**
   * Returns a file's stamp, or `unsettled` if it has changed in the clock tick of `startMs` or later. Such a file could
   * change again without getting another stamp.
   */
  #stamp(file: string, startMs = Infinity): string {
    const stamps = [file, copyOf(file)].map((one) => this.#stampOfOne(one, startMs));
    return stamps.includes(unsettled) ? unsettled : stamps.join(' ');
  }

  #stampOfOne(file: string, startMs: number): string {
    const stats = statSync(join(this.#office, file), { throwIfNoEntry: false });
    if (stats === undefined) return 'missing';
    const { ino, size, mtimeMs, ctimeMs } = stats;
    return ctimeMs < startMs ? `${ino} ${size} ${mtimeMs - ctimeMs} ${ctimeMs}` : unsettled;
  }

  /** A damaged journal keeps its `old` hashes, and gets those of each string in it and in its customer's licenses. */
  #hashesIn(file: string, old: readonly string[]): string[] {
    try {
      const entries = this.#files.customerEntries(file);
      const hashes = [...new Set(entries.flatMap(termsOf))].map(hashOf);
      if (entries.some(({ type }) => type === 'erasure')) hashes.push(erasedMark);
      return this.#files.stateOf(file) === 'same' ? hashes : [differingMark, ...hashes];
    } catch (error) {
      skipDamaged(error, () => {});
      const licenses = attempt(() => this.#licensesOf(basename(file, '.jsonl'))) ?? [];
      const paths = [join(this.#office, file), join(this.#office, copyOf(file)), ...licenses];
      const strings = new Set(paths.flatMap((path) => attempt(() => readFileSync(path, 'utf8').split('"')) ?? []));
      const kept = old.filter((hash) => hash !== differingMark && hash !== erasedMark);
      return [...new Set([damagedMark, ...kept, ...Array.from(strings, hashOf)])];
    }
  }

  #licensesOf(lowerCaseName: string): string[] {
    const all = join(this.#office, folders.licenses);
    const own = readdirSync(all).filter((name) => name.toLowerCase() === lowerCaseName);
    return own.flatMap((name) => readdirSync(join(all, name)).map((license) => join(all, name, license)));
  }
}

function stampsIn(rows: Buffer): Map<string, string> {
  const stamps = new Map<string, string>();
  for (let start = 0, end = rows.indexOf('\n'); end !== -1; start = end + 1, end = rows.indexOf('\n', start)) {
    // A part of a string keeps the whole in memory, so each row is decoded by itself.
    const [file = '', stamp = ''] = rows.toString('utf8', start, end).split('\t', 2);
    stamps.set(basename(file, '.jsonl'), stamp === unsettled ? '' : stamp);
  }
  return stamps;
}

function hashOf(term: string | Buffer): string {
  return createHash('sha256').update(term).digest('base64url').slice(0, 8);
}

/** Runs an operation on the cache, and ignores its errors. A search works without it, as in a read-only office. */
function attempt<Value>(work: () => Value): Value | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}

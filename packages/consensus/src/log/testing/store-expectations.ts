import type { LogWrite, SnapshotMeta, StoreContents } from '@lic/interfaces';
import { emptyLog, entryLine, type LogModel, lastIndexOf, logLine, written } from './store-model.ts';

/** The store has broken its contract. */
export class BrokenStore extends Error {}

/** Throws a {@link BrokenStore} unless the condition holds. */
export function insist(holds: boolean, what: () => string): asserts holds {
  if (!holds) throw new BrokenStore(what());
}

/**
 * The allowed contents of a log store after a crash: everything that it acknowledged, plus any prefix of the pending
 * calls. It may contain less only after bit rot, and must then report damage.
 */
export class StoreExpectations {
  /** The acknowledged log. */
  #log: LogModel = emptyLog;
  /** The acknowledged log, and what each unanswered call would have made of it, in order. */
  #possible: LogModel[] = [emptyLog];
  /** Saved snapshots, newest first. The older one is the reserve. */
  #snapshots: readonly SnapshotMeta[] = [];
  /**
   * All snapshots since the store was empty or reset, newest first. A power cut may bring back a file that was deleted.
   */
  #everSaved: readonly SnapshotMeta[] = [];
  #snapshotInFlight: SnapshotMeta | undefined;
  /** Snapshots whose saving failed. Their file may have been renamed already, so a power cut may bring them back. */
  #failedSnapshots: SnapshotMeta[] = [];
  /** Logs that a write with an unknown outcome may have left on disk. */
  #inDoubt: readonly LogModel[] = [];
  /** The owner's record as text, or empty: the saved one, and those that were being saved since. */
  #owners: readonly string[] = [''];
  #isWiping = false;
  /** Whether bits rotted since the store was opened last. */
  #isRotten = false;
  /** All entries and votes that were ever written. The rest of a damaged log may be old, but not invented. */
  readonly #everWritten = new Set<string>();

  get log(): LogModel {
    return this.#log;
  }

  /** The last entry that the newest snapshot covers; 0: there is no snapshot. */
  get snapshotIndex(): number {
    return this.#snapshots[0]?.index ?? 0;
  }

  rotted(): void {
    this.#isRotten = true;
  }

  /** Records a pending write on top of `before`. Returns the resulting log. */
  writing(before: LogModel, write: LogWrite): LogModel {
    if (write.vote !== undefined) this.#everWritten.add(`${write.vote.term}/${write.vote.votedFor}`);
    for (const entry of write.entries ?? []) this.#everWritten.add(entryLine(entry));
    const after = written(before, write);
    this.#possible.push(after);
    return after;
  }

  /** The write that made this log was acknowledged. */
  wrote(log: LogModel): void {
    this.#log = log;
    this.#possible = this.#possible.slice(this.#possible.indexOf(log));
    this.#inDoubt = [];
  }

  savingOwner(owner: string): void {
    this.#owners = [...this.#owners, owner];
  }

  savedOwner(owner: string): void {
    this.#owners = [owner];
  }

  /**
   * `reset`: the log after a snapshot from another server. It applies as soon as that snapshot is found, even before
   * `resetTo`.
   */
  savingSnapshot(meta: SnapshotMeta, reset?: LogModel): void {
    this.#snapshotInFlight = meta;
    if (reset !== undefined) this.#possible.push(reset);
  }

  savedSnapshot(meta: SnapshotMeta): void {
    this.#snapshotInFlight = undefined;
    this.#snapshots = [meta, ...this.#snapshots].slice(0, 2);
    this.#everSaved = [meta, ...this.#everSaved];
  }

  /** From now on the log must be this one. */
  replaceLog(log: LogModel): void {
    this.#log = log;
    this.#possible = [log];
  }

  /** `resetTo` has dropped all other snapshots. */
  resetTo(meta: SnapshotMeta): void {
    this.#snapshots = this.#everSaved = [meta];
  }

  /** A call failed in a way that leaves everything as it was. */
  refused(): void {
    if (this.#snapshotInFlight !== undefined) this.#failedSnapshots.push(this.#snapshotInFlight);
    this.#snapshotInFlight = undefined;
    this.#possible = [this.#log, ...this.#inDoubt];
  }

  /** Whether a failed write is on the disk is unknown until another one has succeeded. */
  leftInDoubt(): void {
    this.#inDoubt = this.#possible;
  }

  wiping(): void {
    this.#isWiping = true;
  }

  wiped(): void {
    this.#becomeEmpty();
    this.#isWiping = false;
  }

  /** Salvage drops what does not continue the snapshot. */
  salvaged(snapshotIndex: number): void {
    const isBehind = lastIndexOf(this.#log) < snapshotIndex;
    this.replaceLog(isBehind ? { ...this.#log, baseIndex: snapshotIndex, entries: [] } : this.#log);
  }

  /**
   * Compares the contents of an opened store with the allowed ones. They are durable, so they are expected from now on.
   */
  compare(contents: StoreContents, owner: string): void {
    const { vote, entries, snapshot, damage } = contents;
    const isEmpty = vote.term === 0 && entries.length === 0 && snapshot === undefined && owner === '';
    if (this.#isWiping && damage === undefined && isEmpty) this.#becomeEmpty();
    else {
      if (damage === undefined) this.#compareWhole(contents, owner);
      else this.#compareDamaged(contents);
      this.#owners = [owner];
    }
    this.#isWiping = this.#isRotten = false;
    this.#snapshotInFlight = undefined;
    this.#failedSnapshots = [];
    this.#inDoubt = [];
  }

  #compareWhole(contents: StoreContents, owner: string): void {
    insist(this.#owners.includes(owner), () => `owner "${owner}", expected one of ${this.#owners.join(', ')}`);
    const { snapshot } = contents;
    const allowed = [this.#snapshotInFlight, this.#snapshots[0], this.#isRotten ? this.#snapshots[1] : undefined];
    const isFound = (each: SnapshotMeta | undefined): boolean =>
      each?.index === snapshot?.index && each?.term === snapshot?.term;
    const isBack = snapshot !== undefined && this.#failedSnapshots.some(isFound);
    // A snapshot that is ahead of the log ends it.
    if (isBack) this.#possible.push({ ...this.#log, baseIndex: snapshot.index, entries: [] });
    insist(
      isBack || allowed.some(isFound),
      () => `snapshot ${snapshot?.index}, expected ${allowed.map((each) => each?.index).join(', ')}`,
    );
    const afterIndex = snapshot?.index ?? 0;
    const seen = logLine(contents, afterIndex);
    const lines = this.#possible.map((model) => logLine(model, afterIndex));
    const match = this.#possible[lines.lastIndexOf(seen)] ?? this.#longer(contents, afterIndex);
    insist(match !== undefined, () => `found ${seen}\nexpected ${lines.join('\n or ')}`);
    this.replaceLog(match);
    this.#follow(snapshot);
  }

  /**
   * An older snapshot may be followed by entries that a newer one had replaced, if a power cut has brought their files
   * back.
   */
  #longer(contents: StoreContents, afterIndex: number): LogModel | undefined {
    const isSame = (model: LogModel): boolean =>
      model.entries.length > 0 && logLine(contents, model.baseIndex) === logLine(model, model.baseIndex);
    const match = this.#possible.findLast((model) => model.baseIndex > afterIndex && isSame(model));
    if (match === undefined) return undefined;
    const entries = contents.entries.filter(({ index }) => index > afterIndex);
    this.#insistWritten(entries, afterIndex + 1);
    return { ...match, baseIndex: afterIndex, entries };
  }

  #insistWritten(entries: StoreContents['entries'], fromIndex: number): void {
    for (const [at, entry] of entries.entries()) {
      insist(this.#everWritten.has(entryLine(entry)), () => `an invented entry ${entryLine(entry)}`);
      insist(entry.index === fromIndex + at, () => `a gap before ${entry.index}`);
    }
  }

  /** The rest of a damaged log must have been written at some time, and must have no gap. */
  #compareDamaged({ entries, vote, snapshot, damage }: StoreContents): void {
    insist(this.#isRotten, () => `damage without rot: ${JSON.stringify(damage)}`);
    insist(damage !== undefined && damage.file !== '' && damage.offset >= 0, () => 'damage without file and offset');
    this.#insistWritten(entries, entries[0]?.index ?? 0);
    const isVote = vote.term === 0 || this.#everWritten.has(`${vote.term}/${vote.votedFor}`);
    insist(isVote, () => `damaged, with an invented vote in term ${vote.term}`);
    this.replaceLog({ vote, baseIndex: (entries[0]?.index ?? 1) - 1, entries });
    this.#follow(snapshot);
  }

  /** The store has deleted rotten snapshots that are newer than the one it found. */
  #follow(snapshot: SnapshotMeta | undefined): void {
    const older = this.#everSaved.filter(({ index }) => index < (snapshot?.index ?? 0));
    this.#everSaved = snapshot === undefined ? [] : [snapshot, ...older];
    this.#snapshots = this.#everSaved.slice(0, 2);
  }

  #becomeEmpty(): void {
    this.replaceLog(emptyLog);
    this.#snapshots = this.#everSaved = [];
    this.#owners = [''];
  }
}

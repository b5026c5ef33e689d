import type { LogEntry, LogWrite, SnapshotMeta, StoreContents, StoreDamage, Vote } from '@lic/interfaces';

export interface StoredSnapshot {
  readonly meta: SnapshotMeta;
  readonly chunks: readonly Uint8Array[];
  /** Set if the snapshot no longer matches its hash. */
  isDamaged: boolean;
}

/** The durable contents of a {@link MemoryDisk}. Entries and chunks are immutable, so a shallow copy is enough. */
export interface StoreImage {
  vote: Vote;
  /** The entry before the first of `entries`. */
  base: { readonly index: number; readonly term: number };
  entries: LogEntry[];
  /** Newest first; the second is the reserve. */
  snapshots: StoredSnapshot[];
  owner: Uint8Array | undefined;
  /** See `StoreContents`. */
  commitIndex?: number;
  history?: Uint8Array | undefined;
  /** Set after damage: all entries from `lostFromIndex` on are lost. */
  damage: (StoreDamage & { readonly lostFromIndex: number }) | undefined;
}

/** An atomic change of the image: a crash keeps or loses it as a whole. */
export type ImageStep = (image: StoreImage) => void;

export function emptyImage(): StoreImage {
  return {
    vote: { term: 0, votedFor: null },
    base: { index: 0, term: 0 },
    entries: [],
    snapshots: [],
    owner: undefined,
    commitIndex: 0,
    history: undefined,
    damage: undefined,
  };
}

/** A copy that later changes of `image` don't affect. */
export function copyImage(image: StoreImage): StoreImage {
  return {
    ...image,
    entries: [...image.entries],
    snapshots: image.snapshots.map((snapshot) => ({ ...snapshot })),
  };
}

/** The index of the last entry, or the base index of an empty log. */
export function lastIndexOf(image: StoreImage): number {
  return image.base.index + image.entries.length;
}

/**
 * One step for the vote, one for each entry: a torn write keeps a prefix of them. Bytes are copied, as a disk would.
 */
export function stepsOfWrite(write: LogWrite): ImageStep[] {
  const steps: ImageStep[] = [];
  const { vote, entries = [] } = write;
  if (vote !== undefined) {
    const kept: Vote = { term: vote.term, votedFor: vote.votedFor };
    steps.push((image) => {
      image.vote = kept;
    });
  }
  for (const entry of entries) {
    const kept: LogEntry = { index: entry.index, term: entry.term, kind: entry.kind, data: entry.data.slice() };
    steps.push((image) => {
      image.entries.length = kept.index - image.base.index - 1;
      image.entries.push(kept);
    });
  }
  return steps;
}

/** Drops entries through `throughIndex`, but none that the reserve snapshot would need if the newest were damaged. */
export function compactImage(image: StoreImage, throughIndex: number): void {
  const reserve = image.snapshots[1];
  const through = Math.min(throughIndex, reserve === undefined ? throughIndex : reserve.meta.index, lastIndexOf(image));
  const dropped = through - image.base.index;
  if (dropped <= 0) return;
  image.base = { index: through, term: (image.entries[dropped - 1] as LogEntry).term };
  image.entries.splice(0, dropped);
}

/** Restarts the log after `meta`. The reserve snapshot becomes useless, because the entries after it are gone. */
export function resetImage(image: StoreImage, meta: SnapshotMeta): void {
  image.base = { index: meta.index, term: meta.term };
  image.entries = [];
  image.snapshots.length = Math.min(image.snapshots.length, 1);
}

/** Returns the contents for `open`. First repairs the image if a crash came between `saveSnapshot` and `resetTo`. */
export function openImage(image: StoreImage): StoreContents {
  const valid = image.snapshots.findIndex((snapshot) => !snapshot.isDamaged);
  const snapshot = image.snapshots[valid];
  const reaches = image.base.index <= (snapshot?.meta.index ?? 0);
  if (image.damage === undefined && !reaches) {
    image.damage = {
      file: 'memory/snapshot',
      offset: 0,
      what: `No valid snapshot reaches the log, which begins behind entry ${image.base.index}.`,
      lostFromIndex: 0,
    };
  }
  if (image.damage === undefined) {
    if (valid > 0) image.snapshots.splice(0, valid);
    if (snapshot !== undefined && !containsEntry(image, snapshot.meta)) resetImage(image, snapshot.meta);
  }
  const { lostFromIndex = Infinity, ...damage } = image.damage ?? {};
  const commitIndex = Math.min(image.commitIndex ?? 0, lostFromIndex - 1);
  return {
    vote: image.vote,
    snapshot: snapshot?.meta,
    entries: reaches ? image.entries.filter(({ index }) => index < lostFromIndex) : [],
    damage: 'what' in damage ? damage : undefined,
    ...(commitIndex > 0 && { commitIndex }),
    ...(image.history !== undefined && { history: image.history }),
  };
}

/** Reduces a damaged image to the contents that {@link openImage} returns. */
export function salvageImage(image: StoreImage): void {
  const { entries, snapshot } = openImage(image);
  image.commitIndex = 0;
  image.damage = undefined;
  image.snapshots = image.snapshots.filter(({ isDamaged }) => !isDamaged);
  image.entries = [...entries];
  const newest = snapshot ?? { index: 0, term: 0 };
  if (image.base.index > newest.index) image.base = newest;
}

/** Raft paper, figure 13, step 6: entries after a snapshot are kept only if the log has the snapshot's last entry. */
function containsEntry(image: StoreImage, meta: SnapshotMeta): boolean {
  if (meta.index === image.base.index) return meta.term === image.base.term;
  return image.entries[meta.index - image.base.index - 1]?.term === meta.term;
}

import type { LogStore, PeerId, Runtime, StoreContents } from '@lic/interfaces';
import { encodeDirectoryRecord, generateId, readDirectoryRecord } from '../../cluster/forming/directory-record.ts';
import { DirectoryRecordStore } from '../../cluster/forming/directory-record-store.ts';
import type { RestartRequest } from '../../cluster/replica/restart-request.ts';

/** The copy of the log that a restart keeps. */
export interface LogCopy {
  /** The ending of its name. */
  readonly name: string;
  /** Set if no administrator has asked for the restart, so that repeated restarts must not fill the disk. */
  readonly isAutomatic?: boolean;
  /** Called with its path, once it is durable. */
  onKept?(path: string): void;
}

/**
 * Copies the data directory and empties it, so that it is resynced from the other servers. The directory stays in its
 * triad, under a fresh incarnation, and comes back as a learner (guarantee M3 Lost disks). A crash in between
 * leaves an empty directory, which peers that have formed also accept.
 */
export function restartResynced(
  store: LogStore,
  runtime: Runtime,
  { why, copy }: { readonly why: string; readonly copy: LogCopy },
): RestartRequest {
  const keepCopy = copyOnce(store, copy);
  return {
    why,
    prepare: () =>
      withStore(store, async () => {
        await keepCopy();
        // An unreadable record counts as no record: peers that have formed accept the empty directory.
        const record = await readDirectoryRecord(store).catch(() => undefined);
        await store.wipe();
        if (record !== undefined)
          await store.saveOwner(encodeDirectoryRecord({ ...record, incarnation: generateId(runtime) }));
      }),
  };
}

/** A restart is attempted until it succeeds, and a later attempt may find the directory emptied. */
function copyOnce(store: LogStore, copy: LogCopy): () => Promise<void> {
  let isCopied = false;
  return async () => {
    if (isCopied) return;
    const path = await store.keepCopy?.(copy.name, { isAutomatic: copy.isAutomatic === true });
    isCopied = true;
    if (path !== undefined) copy.onKept?.(path);
  };
}

/** Options of a recovery. */
export interface RecoveryOptions {
  readonly store: LogStore;
  readonly runtime: Runtime;
  readonly self: PeerId;
  /** The hash of the license that this server was started with. */
  readonly licenseHash: string;
  readonly why: string;
  /** Kept if the log is damaged. */
  readonly copy: LogCopy;
}

/**
 * Makes the data directory the beginning of a new triad instance. A damaged log is copied first. One write of the
 * record decides, and the next start salvages the log, also after a crash.
 */
export function restartRecovered({ store, runtime, self, licenseHash, why, copy }: RecoveryOptions): RestartRequest {
  const keepCopy = copyOnce(store, copy);
  return {
    why,
    prepare: () =>
      withStore(store, async (contents) => {
        if (contents.damage !== undefined) await keepCopy();
        const recordStore = await DirectoryRecordStore.open(store, contents, runtime);
        await recordStore.recover(self, licenseHash);
      }),
  };
}

/**
 * Forgets the triad of a data directory that has never held any of its log: the server then looks for a triad again.
 */
export function restartForgotten(store: LogStore, why: string): RestartRequest {
  return {
    why,
    prepare: () =>
      withStore(store, async (contents) => {
        if (isBlank(contents)) await store.wipe();
      }),
  };
}

/** Whether a store has no log, not even a damaged one. */
export function isBlank({ entries, snapshot, damage }: StoreContents): boolean {
  return entries.length === 0 && snapshot === undefined && damage === undefined;
}

/** Opens the store of a stopped server for one piece of work. */
export async function withStore(store: LogStore, work: (contents: StoreContents) => Promise<void>): Promise<void> {
  const contents = await store.open();
  try {
    await work(contents);
  } finally {
    await store.close();
  }
}

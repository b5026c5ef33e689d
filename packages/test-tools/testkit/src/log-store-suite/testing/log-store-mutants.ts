import { errorCode, isLicError, type LogStore } from '@lic/interfaces';
import type { MemoryDisk } from '@lic/replication/internal/in-memory';
import type { Mutant } from '../../suite/mutants.ts';
import { collect } from '../samples.ts';

/** Returns overrides for methods of a store on `disk`. */
export type BreakStore = (inner: LogStore, disk: MemoryDisk) => Partial<LogStore>;

/** Wraps `inner` with the overrides of `breakStore`. */
export function storeBrokenBy(breakStore: BreakStore, inner: LogStore, disk: MemoryDisk): LogStore {
  return {
    open: () => inner.open(),
    write: (write) => inner.write(write),
    saveSnapshot: (meta, chunks) => inner.saveSnapshot(meta, chunks),
    readSnapshot: () => inner.readSnapshot(),
    compact: (throughIndex) => inner.compact(throughIndex),
    resetTo: (meta) => inner.resetTo(meta),
    readOwner: () => inner.readOwner(),
    saveOwner: (record) => inner.saveOwner(record),
    wipe: () => inner.wipe(),
    salvage: () => inner.salvage(),
    close: () => inner.close(),
    ...breakStore(inner, disk),
  };
}

/** Ignores errors with these codes. */
const swallow =
  (...codes: readonly string[]) =>
  (error: unknown): void => {
    if (!codes.includes(errorCode(error))) throw error;
  };

/** Each mutant breaks one promise and lists the cases that must detect it. */
export const logStoreMutants: readonly Mutant<BreakStore>[] = [
  {
    deed: 'answers before it is durable',
    broken: (inner) => ({
      async write(write) {
        inner.write(write).catch(() => {});
        await Promise.resolve();
      },
    }),
    noticedBy: ['keeps all acknowledged writes, and a prefix'],
  },
  {
    deed: 'forgets its vote',
    broken: (inner) => ({ write: ({ entries = [] }) => inner.write({ entries }) }),
    noticedBy: ['keeps the newest vote'],
  },
  {
    deed: 'has voted before it was born',
    broken: (inner) => ({
      async open() {
        const contents = await inner.open();
        return { ...contents, vote: { ...contents.vote, votedFor: contents.vote.votedFor ?? 'ed25519:a' } };
      },
    }),
    noticedBy: ['is empty at first', 'keeps the newest vote'],
  },
  {
    deed: 'takes every entry for a command',
    broken: (inner) => ({
      write: ({ entries = [], ...rest }) =>
        inner.write({ ...rest, entries: entries.map((entry) => ({ ...entry, kind: 'command' as const })) }),
    }),
    noticedBy: ['keeps entries of every kind'],
  },
  {
    deed: 'appends and never replaces',
    broken(inner) {
      let lastIndex = 0;
      return {
        write({ entries = [], ...rest }) {
          const added = entries.filter(({ index }) => index > lastIndex);
          lastIndex = added.at(-1)?.index ?? lastIndex;
          return inner.write({ ...rest, entries: added });
        },
      };
    },
    noticedBy: ['replaces an entry and all after it'],
  },
  {
    deed: 'lets a write overtake another',
    broken(inner) {
      let writes = 0;
      return {
        async write(write) {
          if (++writes % 2 === 1) for (let turn = 0; turn < 5; turn++) await Promise.resolve();
          return inner.write(write);
        },
      };
    },
    noticedBy: ['does overlapping writes in the order', 'runs calls in order, even'],
  },
  {
    deed: 'says nothing of a gap',
    broken: (inner) => ({ write: (write) => inner.write(write).catch(swallow('STORE_GAP')) }),
    noticedBy: ['refuses a whole write that would', 'replaces no entry that was'],
  },
  {
    deed: 'drops more than it may',
    broken: (inner, disk) => ({
      async compact(throughIndex) {
        await inner.compact(throughIndex);
        disk.image.entries.splice(0, 3);
      },
    }),
    noticedBy: ['keeps all entries after the compaction'],
  },
  {
    deed: 'returns a snapshot in one chunk',
    broken: (inner) => ({
      async readSnapshot() {
        const read = await inner.readSnapshot();
        if (read === undefined) return undefined;
        const { bytes } = await collect(read.chunks);
        return { meta: read.meta, chunks: inOnePiece(bytes) };
      },
    }),
    noticedBy: ['returns the newest snapshot, in chunks'],
  },
  {
    deed: 'saves no snapshot without bytes',
    broken: (inner) => ({
      async saveSnapshot(meta, chunks) {
        const { bytes } = await collect(chunks);
        if (bytes.length > 0) await inner.saveSnapshot(meta, inOnePiece(bytes));
      },
    }),
    noticedBy: ['keeps an empty snapshot'],
  },
  {
    deed: 'accepts an older snapshot',
    broken: (inner) => ({
      saveSnapshot: (meta, chunks) => inner.saveSnapshot(meta, chunks).catch(swallow('SNAPSHOT_OLD')),
    }),
    noticedBy: ['refuses a snapshot that is not'],
  },
  {
    deed: 'takes the end of the sender for the end of the snapshot',
    broken: (inner) => ({ saveSnapshot: (meta, chunks) => inner.saveSnapshot(meta, untilItFails(chunks)) }),
    noticedBy: ['is unchanged if the chunks'],
  },
  {
    deed: 'reads whichever snapshot is the newest by then',
    broken: (inner) => ({
      async readSnapshot() {
        const read = await inner.readSnapshot();
        return read && { meta: read.meta, chunks: newestOf(inner) };
      },
    }),
    noticedBy: ['accepts writes while a snapshot'],
  },
  {
    deed: 'never resets its log',
    broken: () => ({ resetTo: () => Promise.resolve() }),
    noticedBy: ['resets the log to a snapshot'],
  },
  {
    deed: 'keeps entries that its snapshot contradicts',
    broken: (inner, disk) => ({
      async open() {
        const found = [...disk.image.entries];
        const contents = await inner.open();
        return contents.entries.length > 0 ? contents : { ...contents, entries: found };
      },
    }),
    noticedBy: ['finishes at open what a crash before resetTo left'],
  },
  {
    deed: 'shows half a snapshot to those who come after a crash',
    broken: (_inner, disk) => ({
      saveSnapshot(meta, chunks) {
        disk.image.snapshots.unshift({ meta, chunks: [], isDamaged: false });
        return collect(chunks).then(({ bytes }) => {
          disk.image.snapshots[0] = { meta, chunks: [bytes], isDamaged: false };
        });
      },
    }),
    noticedBy: ['has a snapshot whole or not at all'],
  },
  {
    deed: 'forgets whose it is',
    broken: () => ({ saveOwner: () => Promise.resolve() }),
    noticedBy: ["keeps the owner's record"],
  },
  {
    deed: 'wipes all but the owner',
    broken: (inner) => ({
      async wipe() {
        const owner = await inner.readOwner();
        await inner.wipe();
        if (owner !== undefined) await inner.saveOwner(owner);
      },
    }),
    noticedBy: ['is empty and usable after a wipe'],
  },
  {
    deed: 'lets two in at once',
    broken: (inner, disk) => ({
      open() {
        disk.holder = undefined;
        return inner.open();
      },
    }),
    noticedBy: ['can be opened by one'],
  },
  {
    deed: 'answers after it was closed',
    broken: (inner) => ({ readOwner: () => inner.readOwner().catch(() => undefined) }),
    noticedBy: ['finishes pending calls when it'],
  },
  {
    deed: 'can be opened once',
    broken(inner) {
      let lives = 0;
      return { open: () => (lives++ === 0 ? inner.open() : Promise.reject(new Error('It was open before.'))) };
    },
    noticedBy: ['can be reopened on the same'],
  },
  {
    deed: 'keeps some of what it refused',
    broken: (inner, disk) => ({
      write: (write) =>
        inner.write(write).catch((error: unknown) => {
          if (isLicError(error) && error.retryable) {
            disk.image.vote = write.vote ?? disk.image.vote;
            disk.image.entries.push(...(write.entries ?? []));
          }
          throw error;
        }),
    }),
    noticedBy: ['counts nothing of a write'],
  },
  {
    deed: 'does not say that its disk is full',
    broken: (inner) => ({
      write: (write) => inner.write(write).catch(swallow('STORE_FULL', 'STORE_BLOCKED')),
      saveSnapshot: (meta, chunks) => inner.saveSnapshot(meta, chunks).catch(swallow('STORE_FULL')),
    }),
    noticedBy: ['refuses the writes that waited', 'is unchanged if there is no'],
  },
  {
    deed: 'goes on after a failed sync',
    broken: (inner) => ({ write: (write) => inner.write(write).catch(swallow('STORE_FAILED')) }),
    noticedBy: ['does nothing more after an I/O error'],
  },
  {
    deed: 'cuts rot as if it were a torn tail',
    broken: (inner) => ({
      async open() {
        const contents = await inner.open();
        return contents.damage === undefined ? contents : inner.salvage();
      },
    }),
    noticedBy: ['says what was lost', 'is damaged where no valid snapshot reaches the log'],
  },
  {
    deed: 'keeps no reserve',
    broken: (inner, disk) => ({
      async saveSnapshot(meta, chunks) {
        await inner.saveSnapshot(meta, chunks);
        disk.image.snapshots.length = 1;
      },
    }),
    noticedBy: ['falls back to the reserve'],
  },
  {
    deed: 'salvages nothing',
    broken: (inner) => ({
      async salvage() {
        const contents = await inner.salvage();
        await inner.wipe();
        return { ...contents, vote: { term: 0, votedFor: null }, entries: [] };
      },
    }),
    noticedBy: ['keeps the intact prefix after', 'is empty after a salvage'],
  },
  {
    deed: 'salvages in two steps',
    broken: (inner, disk) => ({
      salvage() {
        disk.image.vote = { term: 0, votedFor: null };
        return inner.salvage();
      },
    }),
    noticedBy: ['is either as damaged as'],
  },
];

async function* inOnePiece(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  await Promise.resolve();
  yield bytes;
}

async function* untilItFails(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  try {
    yield* chunks;
  } catch {}
}

async function* newestOf(store: LogStore): AsyncGenerator<Uint8Array> {
  const newest = await store.readSnapshot();
  if (newest !== undefined) yield* newest.chunks;
}

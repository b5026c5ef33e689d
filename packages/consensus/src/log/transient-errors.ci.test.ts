import type { LogEntry, LogStore, SnapshotMeta, StoreContents } from '@lic/interfaces';
import { isTransient } from '@lic/runtime/internal/system-errors';
import { seededRandom } from '@lic/runtime/internal/virtual';
import type { DiskCall } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { LogDisk } from './testing/log-disk.ts';
import { simulatedLogStore } from './testing/simulated-log-store.ts';

/** All errors that `systemErrorKind` counts as temporary. */
const codes = [
  ...['ENOSPC', 'EDQUOT', 'EFBIG'],
  ...['EMFILE', 'ENFILE', 'ENOMEM', 'ENOBUFS', 'EAGAIN', 'EINTR', 'EBUSY', 'ETIMEDOUT', 'EROFS'],
];
/** The errors to try at a call. A short run tries one, and rotates through them. */
const codesAt = (call: number): readonly string[] =>
  process.env.LIC_LONG === '1' ? codes : [codes[call % codes.length]!];
/** A temporarily refused call must succeed within this many attempts. */
const attemptsMax = 5;

const entries = (from: number, to: number, term = 1): LogEntry[] =>
  Array.from({ length: to - from + 1 }, (_, at) => ({
    index: from + at,
    term,
    kind: 'command',
    data: new Uint8Array(700).fill(from + at),
  }));
const meta = (index: number, term = 1): SnapshotMeta => ({ index, term, config: Uint8Array.of(index) });

async function* state(index: number): AsyncGenerator<Uint8Array> {
  await Promise.resolve();
  for (let part = 0; part < 3; part++) yield new Uint8Array(500).fill(index + part);
}

/** Retries after temporary errors, as the servers do. */
async function patiently<Value>(work: () => Promise<Value>): Promise<Value> {
  for (let attempt = 1; ; attempt++)
    try {
      return await work();
    } catch (error) {
      if (!isTransient(error) || attempt === attemptsMax) throw error;
    }
}

async function stateIn(store: LogStore): Promise<Buffer> {
  const snapshot = await store.readSnapshot();
  const parts: Uint8Array[] = [];
  for await (const part of snapshot?.chunks ?? []) parts.push(part);
  return Buffer.concat(parts);
}

async function expectAll(store: LogStore, contents: StoreContents): Promise<void> {
  expect(contents.damage).toBeUndefined();
  expect(contents.vote).toEqual({ term: 3, votedFor: 'ed25519:b' });
  expect(contents.snapshot).toEqual(meta(60, 2));
  expect(contents.entries.map(({ index, term }) => [index, term])).toEqual(
    entries(61, 66, 3).map(({ index, term }) => [index, term]),
  );
  // Compared as a whole: `toEqual` looks at each byte.
  const found = await patiently(() => stateIn(store));
  expect(found.equals(Buffer.concat([60, 61, 62].map((byte) => new Uint8Array(500).fill(byte))))).toBe(true);
  expect(await store.readOwner()).toEqual(Uint8Array.of(2));
}

/**
 * A run with every operation: log, owner's record, snapshots, one from another server, restoring, and two openings.
 * Nothing in it may be lost.
 */
async function live(disk: LogDisk): Promise<void> {
  const store = simulatedLogStore(disk, { segmentBytes: 8_192 });
  await patiently(() => store.open());
  await patiently(() => store.saveOwner(Uint8Array.of(1)));
  for (let index = 1; index <= 18; index += 3)
    await patiently(() =>
      store.write({ vote: { term: 1, votedFor: 'ed25519:a' }, entries: entries(index, index + 2) }),
    );
  for (const index of [6, 12, 18]) {
    await patiently(() => store.saveSnapshot(meta(index), state(index)));
    await patiently(() => store.compact(index));
    await patiently(() => stateIn(store));
  }
  await patiently(() => store.write({ entries: entries(19, 20) }));
  await store.close();
  await patiently(() => store.open());
  await patiently(() => store.write({ vote: { term: 3, votedFor: 'ed25519:b' } }));
  await patiently(() => store.saveSnapshot(meta(60, 2), state(60)));
  await patiently(() => store.resetTo(meta(60, 2)));
  await patiently(() => store.saveOwner(Uint8Array.of(2)));
  for (const index of [61, 63, 65]) await patiently(() => store.write({ entries: entries(index, index + 1, 3) }));
  await store.close();
  await expectAll(store, await patiently(() => store.open()));
  await store.close();
  expect(disk.handles).toBe(0);
  // Acknowledged writes must be durable.
  disk.crash();
  const next = simulatedLogStore(disk, { segmentBytes: 8_192 });
  await expectAll(next, await next.open());
}

const newDisk = () => new LogDisk(seededRandom('passing'));

/** The calls of one run, in order. */
async function callsOfOneLife(): Promise<DiskCall[]> {
  const disk = newDisk();
  const calls: DiskCall[] = [];
  disk.faults.inject({ meets: (call) => calls.push(call) === 0 });
  await live(disk);
  return calls;
}

describe('a temporary error', () => {
  it('at any file system call loses nothing, and needs no reopen', {
    timeout: 120_000,
  }, async () => {
    const calls = await callsOfOneLife();
    expect(new Set(calls.map(({ kind }) => kind)).size).toBe(8);
    for (const [at, { kind, name }] of calls.entries())
      for (const code of codesAt(at)) {
        const disk = newDisk();
        let call = 0;
        disk.faults.inject({ meets: () => call++ === at, code });
        await live(disk).catch((error: unknown) => {
          throw new Error(`${code} at call ${at}, ${kind} of ${name}`, { cause: error });
        });
      }
  });
});

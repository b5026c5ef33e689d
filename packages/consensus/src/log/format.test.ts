import { cp, mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { StoreContents } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { fileLogStore } from './file-log-store.ts';
import { formatVersion } from './segment-header.ts';
import { inspectSnapshot } from './snapshot-files.ts';
import { fillFixture, fixtureContents, fixtureOwner, fixtureSnapshot } from './testing/fixture.ts';

const fixtures = join(import.meta.dirname, 'fixtures');
const names = await readdir(fixtures);

/** Entries before the reserve snapshot are optional. */
function sinceReserve(contents: StoreContents): StoreContents {
  const first = fixtureContents.entries[0]?.index ?? 0;
  return { ...contents, entries: contents.entries.filter(({ index }) => index >= first) };
}

async function inTemporaryDirectory(body: (dir: string) => Promise<void>): Promise<void> {
  const dir = await mkdtemp(join(tmpdir(), 'lic-log-'));
  try {
    await body(dir);
  } finally {
    await rm(dir, { recursive: true });
  }
}

describe('formats', () => {
  it('each have a fixture, from the first to the current one', () => {
    expect(names.sort()).toEqual(Array.from({ length: formatVersion }, (_, at) => `format-${at + 1}`));
  });

  it('have their version at the same offset in every file', async () => {
    for (const [at, name] of names.entries()) {
      const files = (await readdir(join(fixtures, name))).filter((file) => !file.startsWith('log-0000000004'));
      for (const file of files) {
        const version = (await readFile(join(fixtures, name, file))).readUInt32LE(8);
        expect(version, `${name}/${file}`).toBe(at + 1);
      }
    }
  });

  it.each(names)('%s: a snapshot can be inspected externally, unless it is corrupt', async (name) => {
    const dir = join(fixtures, name);
    const newest = (await readdir(dir))
      .filter((file) => file.endsWith('.snap'))
      .toSorted()
      .at(-1) as string;
    const bytes = await readFile(join(dir, newest));
    const before = Buffer.from(bytes);
    expect(inspectSnapshot(bytes)?.state).toEqual(fixtureSnapshot(30));
    expect(bytes.equals(before)).toBe(true);
    bytes[bytes.length - 60] = 0xff - (bytes[bytes.length - 60] as number);
    expect(inspectSnapshot(bytes)).toBeUndefined();
  });

  it.each(names)('%s is read and continued', (name) =>
    inTemporaryDirectory(async (dir) => {
      await cp(join(fixtures, name), dir, { recursive: true });
      const store = fileLogStore({ directory: dir, segmentBytes: 8_192 });
      expect(sinceReserve(await store.open())).toEqual(fixtureContents);
      expect(await store.readOwner()).toEqual(fixtureOwner);
      const parts: Uint8Array[] = [];
      for await (const part of (await store.readSnapshot())?.chunks ?? []) parts.push(part);
      expect(Buffer.concat(parts).equals(fixtureSnapshot(30))).toBe(true);
      for (let index = 62; index <= 100; index++)
        await store.write({ entries: [{ index, term: 4, kind: 'command', data: new Uint8Array(200) }] });
      await store.close();
      const { entries, damage } = await store.open();
      expect(damage).toBeUndefined();
      expect(entries.at(-1)).toMatchObject({ index: 100, term: 4 });
      await store.close();
    }),
  );

  it('the current format matches its fixture byte for byte', () =>
    inTemporaryDirectory(async (dir) => {
      // With real timers, a pause would add a seal.
      const runtime = createVirtualWorld({ seed: 1 }).runtime('store');
      const store = fileLogStore({ directory: dir, segmentBytes: 8_192, runtime });
      await store.open();
      await fillFixture(store);
      const fixture = join(fixtures, `format-${formatVersion}`);
      const names = (await readdir(fixture)).sort();
      // The next segment is prepared in the background, and closing the store would abandon it.
      await expect.poll(() => readdir(dir), { timeout: 30_000 }).toEqual(expect.arrayContaining(names));
      await store.close();
      expect((await readdir(dir)).sort()).toEqual([...names, 'lock.holder'].sort());
      for (const file of await readdir(fixture))
        expect((await readFile(join(dir, file))).equals(await readFile(join(fixture, file))), file).toBe(true);
    }));
});

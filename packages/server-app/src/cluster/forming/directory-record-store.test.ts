import { createVirtualWorld, MemoryDisk } from '@lic/testkit';
import { AnswerDelay, delayedLogStore } from '@lic/testkit/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { decodeDirectoryRecord, encodeDirectoryRecord, type FormedRecord } from './directory-record.ts';
import { DirectoryRecordStore } from './directory-record-store.ts';

async function openStore(disk = new MemoryDisk()) {
  const runtime = createVirtualWorld({ seed: disk.syncs }).runtime('x');
  const store = delayedLogStore(disk, AnswerDelay.withoutWorld(onTestFinished));
  const recordStore = await DirectoryRecordStore.open(store, await store.open(), runtime);
  const reopen = async () => {
    await store.close();
    return openStore(disk);
  };
  return { recordStore, disk, reopen };
}
const beginning = (incarnation: string, instance = 'one'): FormedRecord => ({
  formation: { instance, members: [{ id: 'me', incarnation }] },
  licenseHash: 'hash',
  isNew: true,
});

describe("the store of a directory's record", () => {
  it('keeps its incarnation from the first start on', async () => {
    const { recordStore, disk, reopen } = await openStore();
    expect(recordStore.kind).toBe('empty');
    expect(decodeDirectoryRecord(disk.image.owner as Uint8Array)).toEqual(recordStore.record);
    expect((await reopen()).recordStore.record).toEqual(recordStore.record);
  });

  it('repeats an unchanged offer, and uses a new instance for a changed one', async () => {
    const { recordStore, reopen } = await openStore();
    const members = beginning(recordStore.record.incarnation).formation.members;
    const offer = await recordStore.offer(members, 'hash', true);
    const again = (await reopen()).recordStore;
    expect(await again.offer(members, 'hash', true)).toEqual(offer);
    const instances = new Set([offer.formation.instance]);
    for (const changed of [
      () => again.offer([{ id: 'me', incarnation: 'other' }], 'hash', true),
      () => again.offer(members, 'other', true),
      () => again.offer(members, 'hash', false),
    ]) {
      instances.add((await changed()).formation.instance);
    }
    expect(instances.size).toBe(4);
  });

  it('agrees only to an offer that names this directory', async () => {
    const { recordStore } = await openStore();
    await expect(recordStore.agree(beginning('other'), 'me', 'first')).rejects.toMatchObject({
      code: 'OFFER_OUTDATED',
      retryable: true,
    });
    await expect(
      recordStore.agree(beginning(recordStore.record.incarnation), 'stranger', 'first'),
    ).rejects.toMatchObject({
      code: 'OFFER_OUTDATED',
    });
    expect(recordStore.record.offer).toBeUndefined();
    await recordStore.agree(beginning(recordStore.record.incarnation), 'me', 'first');
    expect(recordStore.record.offer).toEqual(beginning(recordStore.record.incarnation));
  });

  it('is formed once, and only by the offer that it holds', async () => {
    const { recordStore, disk } = await openStore();
    const { incarnation } = recordStore.record;
    await recordStore.confirm(beginning(incarnation));
    await recordStore.agree(beginning(incarnation), 'me', 'first');
    await recordStore.confirm(beginning(incarnation, 'two'));
    expect(recordStore.kind).toBe('empty');
    await recordStore.confirm(beginning(incarnation));
    expect(decodeDirectoryRecord(disk.image.owner as Uint8Array)).toEqual({
      incarnation,
      formed: beginning(incarnation),
    });
    await recordStore.join(beginning(incarnation, 'two'));
    expect(recordStore.record.formed).toEqual(beginning(incarnation));
    await expect(recordStore.agree(beginning(incarnation, 'two'), 'me', 'first')).rejects.toMatchObject({
      code: 'ALREADY_FORMED',
    });
  });

  it('changes nothing in memory if the write fails', async () => {
    const { recordStore, disk } = await openStore();
    const before = recordStore.record;
    disk.isFull = true;
    await expect(recordStore.agree(beginning(before.incarnation), 'me', 'first')).rejects.toMatchObject({
      code: 'STORE_FULL',
    });
    expect(recordStore.record).toEqual(before);
    disk.isFull = false;
    await recordStore.agree(beginning(before.incarnation), 'me', 'first');
  });

  it('refuses to agree for a directory of unknown origin', async () => {
    const disk = new MemoryDisk();
    disk.damage();
    const { recordStore } = await openStore(disk);
    expect(recordStore.kind).toBe('data');
    expect(disk.image.owner).toBeUndefined();
    await expect(recordStore.agree(beginning(recordStore.record.incarnation), 'me', 'first')).rejects.toMatchObject({
      code: 'FOLDER_NOT_EMPTY',
    });
  });
});

describe('a directory’s record', () => {
  const text = (record: Parameters<typeof encodeDirectoryRecord>[0]) =>
    new TextDecoder().decode(encodeDirectoryRecord(record));
  const formed = beginning('x');

  it('of format 1 is read unchanged, and written in format 3', () => {
    const old = JSON.stringify({ format: 1, incarnation: 'x', formed });
    const record = decodeDirectoryRecord(new TextEncoder().encode(old));
    expect(record).toEqual({ incarnation: 'x', formed });
    expect(text(record)).toBe(JSON.stringify({ format: 3, incarnation: 'x', formed }));
  });

  it('of format 2 holds the fields that format 1 lacks', () => {
    for (const record of [
      { incarnation: 'x', formed, recovering: true },
      { incarnation: 'x', offer: formed, offeredBy: 'me' },
    ] as const) {
      expect(decodeDirectoryRecord(Buffer.from(JSON.stringify({ format: 2, ...record })))).toEqual(record);
    }
    const mixed = new TextEncoder().encode(JSON.stringify({ format: 1, incarnation: 'x', formed, recovering: true }));
    expect(() => decodeDirectoryRecord(mixed)).toThrow(expect.objectContaining({ code: 'FOLDER_RECORD_INVALID' }));
  });
});

describe('a rejoin', () => {
  it('ties the directory to the chosen instance until the server votes there, also after a restart', async () => {
    const rejoining = { instance: 'one', server: 'cedar' };
    const disk = new MemoryDisk();
    const store = delayedLogStore(disk, AnswerDelay.withoutWorld(onTestFinished));
    await store.open();
    await store.saveOwner(encodeDirectoryRecord({ incarnation: 'x', rejoining }));
    await store.close();
    const { recordStore, reopen } = await openStore(disk);
    await expect(recordStore.agree(beginning('x', 'two'), 'me', 'first')).rejects.toMatchObject({
      code: 'OFFER_REFUSED',
    });
    await recordStore.join(beginning('other'));
    const again = (await reopen()).recordStore;
    expect(again.record).toMatchObject({ formed: beginning('other'), rejoining });
    await again.rejoined();
    expect(again.record).not.toHaveProperty('rejoining');
  });
});

describe('a recovery', () => {
  it('creates a one-server triad with a new instance once, until the recovery completes', async () => {
    const { recordStore, reopen } = await openStore();
    const { incarnation } = recordStore.record;
    await recordStore.agree(beginning(incarnation), 'me', 'first');
    await recordStore.confirm(beginning(incarnation));
    await recordStore.recover('me', 'other');
    const { formed, recovering } = recordStore.record;
    expect(recovering).toBe(true);
    expect(formed).toMatchObject({
      licenseHash: 'hash',
      isNew: false,
      formation: { members: [{ id: 'me', incarnation }] },
    });
    expect(formed?.formation.instance).not.toBe('one');
    const again = (await reopen()).recordStore;
    await again.recover('me', 'other');
    expect(again.record).toEqual(recordStore.record);
    await again.recovered();
    expect(again.record).toEqual({ incarnation, formed });
  });

  it('keeps its incarnation despite a damaged log, since no other server relies on it', async () => {
    const { recordStore, disk, reopen } = await openStore();
    await recordStore.recover('me', 'hash');
    disk.damage();
    expect((await reopen()).recordStore.record).toEqual(recordStore.record);
    await recordStore.recovered().catch(() => {});
  });
});

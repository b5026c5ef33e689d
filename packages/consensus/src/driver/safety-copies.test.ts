import { LicError, type LogStore, silentLogger } from '@lic/interfaces';
import { createMemoryLogStore, createVirtualWorld, ListMachine, MemoryDisk } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { GuardedCore, ScriptedPeer } from '../testing/guarded-core.ts';
import { TestTriad } from '../testing/test-triad.ts';
import { SafetyCopies } from './safety-copies.ts';
import { Troubles } from './troubles.ts';

/** A store that keeps copies of its disk, if `room.isLeft`. */
function copyingStore(disk: MemoryDisk) {
  const kept: { readonly disk: MemoryDisk; readonly isAutomatic: boolean | undefined }[] = [];
  const room = { isLeft: true };
  const store: LogStore = createMemoryLogStore(disk);
  store.keepCopy = async (name, options) => {
    await Promise.resolve();
    if (!room.isLeft) throw new LicError('STORE_FULL', 'There is no room for a copy.');
    kept.push({ disk: disk.clone(), isAutomatic: options?.isAutomatic });
    return name;
  };
  return { store, kept, room };
}

it('a server keeps its log until it has a copy, if it cannot check the snapshot that replaces it', async () => {
  const triad = await TestTriad.start('safety copy', { snapshotEntries: 4, keepEntries: 0 });
  const leader = await triad.decided();
  const proposeTen = async (): Promise<void> => {
    await triad.settled(Promise.all(Array.from({ length: 10 }, () => leader.consensus.propose(Buffer.from('x')))));
    await triad.run(100);
  };
  const c = triad.server('c');
  await proposeTen();
  triad.kill(c);
  await proposeTen();
  // Servers before 0.5.0 store no history.
  c.disk.image.history = undefined;
  const disk = c.disk.clone();
  const { store, kept, room } = copyingStore(disk);
  room.isLeft = false;
  await triad.boot(c, new ListMachine(), { store, contents: await store.open() });
  await triad.until(() => c.consensus.status().trouble !== null);
  expect(disk.image).toMatchObject({ snapshots: c.disk.image.snapshots, entries: c.disk.image.entries });

  room.isLeft = true;
  await triad.until(() => c.machine.list.length === 20);
  expect(kept).toMatchObject([{ disk: { image: { snapshots: c.disk.image.snapshots } }, isAutomatic: true }]);
  expect(c.consensus.status().trouble).toBeNull();
});

describe('a safety copy', () => {
  const leader = new ScriptedPeer('b', '1x 1 1', 2);

  /** A server whose leader has sent no report. `shown` has its trouble at each notification. */
  function setUp() {
    const a = new GuardedCore('1x 1', 2).link('b');
    const { store, kept, room } = copyingStore(new MemoryDisk());
    const troubles = new Troubles();
    const shown: (string | undefined)[] = [];
    const copies = new SafetyCopies({
      store,
      runtime: createVirtualWorld({ seed: 1 }).runtime('a'),
      logger: silentLogger,
      state: a.core.state,
      guard: a.guard,
      troubles,
      onChange: () => shown.push(troubles.worst?.cause?.code),
    });
    return { a, copies, kept, room, troubles, shown };
  }

  it('is not made for a snapshot that can be checked', () => {
    const { a, copies } = setUp();
    a.meet(leader);
    expect(copies.before('b', 1)).toBeUndefined();
  });

  it('is made again only if the log has changed', async () => {
    const { a, copies, kept, shown } = setUp();
    await copies.before('b', 1);
    await copies.before('b', 1);
    expect(kept.length).toBe(1);
    a.receive('b', leader.append(2));
    await copies.before('b', 1);
    expect([kept.length, shown]).toEqual([2, []]);
  });

  it('that does not fit is reported as a full disk until it does', async () => {
    const { copies, room, shown } = setUp();
    room.isLeft = false;
    for (let attempt = 0; attempt < 2; attempt++) {
      await expect(copies.before('b', 1)).rejects.toMatchObject({ code: 'STORE_FULL' });
      copies.update();
    }
    expect(shown).toEqual(['DISK_FULL']);
    room.isLeft = true;
    await copies.before('b', 1);
    expect(shown).toEqual(['DISK_FULL', undefined]);
  });

  it('that does not fit is no trouble once the server has caught up by appends', async () => {
    const { a, copies, room, troubles } = setUp();
    room.isLeft = false;
    await expect(copies.before('b', 1)).rejects.toMatchObject({ code: 'STORE_FULL' });
    a.receive('b', leader.append(2));
    copies.update();
    expect(troubles.worst).toBeNull();
  });
});

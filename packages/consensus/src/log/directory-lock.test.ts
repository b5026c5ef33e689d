import { lockDirectory, type ProcessIdentity } from '@lic/replication/internal';
import { SimulatedDisk } from '@lic/testkit';
import { AnswerDelay, delayFiles } from '@lic/testkit/internal';
import { describe, expect, it, onTestFinished } from 'vitest';

/** A process to which all others look alive, or all look dead. */
const identity = (pid: number, others: 'alive' | 'dead'): ProcessIdentity => ({
  pid,
  startedAt: '10',
  bootId: 'boot-1',
  isAlive: () => Promise.resolve(others === 'alive'),
});

const filesOf = (disk: SimulatedDisk) => delayFiles(disk.fileSystem(), AnswerDelay.withoutWorld(onTestFinished));
const inUse = { code: 'STORE_IN_USE' };

describe('directory lock', () => {
  it("holds against a process that can't see its holder, as in another container", async () => {
    const disk = new SimulatedDisk();
    const release = await lockDirectory(filesOf(disk), '/store', identity(7, 'dead'));
    await expect(lockDirectory(filesOf(disk), '/store', identity(8, 'dead'))).rejects.toMatchObject(inUse);
    expect(disk.names()).toEqual(['lock.boot-1.7.10.0']);
    await release();
    expect(disk.names()).toEqual([]);
    await lockDirectory(filesOf(disk), '/store', identity(7, 'dead'));
    await release();
    expect(disk.names()).toEqual(['lock.boot-1.7.10.0']);
  });

  it("is free after a crash, although another program has the holder's id", async () => {
    const disk = new SimulatedDisk();
    await lockDirectory(filesOf(disk), '/store', identity(7, 'alive'));
    disk.crash({ lose: 'nothing' });
    await lockDirectory(filesOf(disk), '/store', identity(8, 'alive'));
    expect(disk.names()).toEqual(['lock.boot-1.8.10.0']);
  });

  it('honors the file of a process that takes no kernel lock, until that has ended', async () => {
    const disk = new SimulatedDisk();
    await (await disk.fileSystem().open('/store/lock.boot-1.7.10.1', 'create')).close();
    await expect(lockDirectory(filesOf(disk), '/store', identity(8, 'alive'))).rejects.toThrow('process 7');
    await lockDirectory(filesOf(disk), '/store', identity(8, 'dead'));
    expect(disk.names()).toEqual(['lock.boot-1.8.10.0']);
  });

  it('is released although the disk has become read-only', async () => {
    const disk = new SimulatedDisk();
    const remove = () => Promise.reject(Object.assign(new Error('EROFS'), { code: 'EROFS' }));
    const release = await lockDirectory({ ...filesOf(disk), remove }, '/store', identity(7, 'alive'));
    await expect(release()).rejects.toThrow('EROFS');
    await lockDirectory(filesOf(disk), '/store', identity(7, 'alive'));
  });

  it('relies on process ids if the file system has no locks', async () => {
    const { lock: _, ...files } = filesOf(new SimulatedDisk());
    const release = await lockDirectory(files, '/store', identity(7, 'alive'));
    for (const pid of [7, 8])
      await expect(lockDirectory(files, '/store', identity(pid, 'alive'))).rejects.toMatchObject(inUse);
    await release();
    await lockDirectory(files, '/store', identity(8, 'alive'));
  });

  it.each([
    ['a process that has the lock of the kernel', 'lock.boot-1.8.10.0'],
    ['a later process with the same id', 'lock.boot-1.7.11.1'],
    ['a process with the same id on another machine', 'lock.boot-2.7.10.1'],
  ])('honors the file of %s, if it has to rely on process ids', async (_what, name) => {
    const { lock: _, ...files } = filesOf(new SimulatedDisk());
    await (await files.open(`/store/${name}`, 'create')).close();
    await expect(lockDirectory(files, '/store', identity(7, 'alive'))).rejects.toMatchObject(inUse);
  });

  it('takes over a file that this process could not remove, if it has to rely on process ids', async () => {
    const { lock: _, ...files } = filesOf(new SimulatedDisk());
    const remove = () => Promise.reject(Object.assign(new Error('EROFS'), { code: 'EROFS' }));
    const release = await lockDirectory({ ...files, remove }, '/store', identity(7, 'alive'));
    await expect(release()).rejects.toThrow('EROFS');
    await lockDirectory(files, '/store', identity(7, 'alive'));
  });
});

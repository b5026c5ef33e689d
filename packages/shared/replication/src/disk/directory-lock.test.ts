import { SimulatedDisk } from '@lic/testkit';
import { AnswerDelay, delayFiles } from '@lic/testkit/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { lockDirectory } from './directory-lock.ts';
import type { ProcessIdentity } from './process-identity.ts';

const identity = (over: Partial<ProcessIdentity>, alive: (other: { pid: number }) => boolean): ProcessIdentity => ({
  pid: 1,
  startedAt: '10',
  bootId: 'boot-1',
  isAlive: (other) => Promise.resolve(alive(other)),
  ...over,
});

describe('directory lock', () => {
  it('is taken over from a dead process, and is free again once released', async () => {
    const fileSystem = delayFiles(new SimulatedDisk().fileSystem(), AnswerDelay.withoutWorld(onTestFinished));
    await lockDirectory(
      fileSystem,
      '/store',
      identity({ pid: 7 }, () => true),
    );
    await expect(
      lockDirectory(
        fileSystem,
        '/store',
        identity({ pid: 8 }, () => true),
      ),
    ).rejects.toMatchObject({
      code: 'STORE_IN_USE',
      message: expect.stringContaining('process 7'),
    });
    const release = await lockDirectory(
      fileSystem,
      '/store',
      identity({ pid: 9 }, () => false),
    );
    expect(await fileSystem.list('/store')).toEqual([expect.stringMatching(/^lock\.boot-1\.9\.10\.\d+$/)]);
    await release();
    await release();
    expect(await fileSystem.list('/store')).toEqual([]);
  });

  it('can be retaken only by the process that released it while its disk was unwritable', async () => {
    const fileSystem = delayFiles(new SimulatedDisk().fileSystem(), AnswerDelay.withoutWorld(onTestFinished));
    const self = identity({ pid: 7 }, () => true);
    const release = await lockDirectory(fileSystem, '/store', self);
    await expect(lockDirectory(fileSystem, '/store', self)).rejects.toMatchObject({ code: 'STORE_IN_USE' });
    const readOnly = {
      ...fileSystem,
      remove: () => Promise.reject(Object.assign(new Error('EROFS'), { code: 'EROFS' })),
    };
    const other = await lockDirectory(readOnly, '/other', self);
    await expect(other()).rejects.toThrow('EROFS');
    await release();
    await lockDirectory(fileSystem, '/store', self);
    // This process ignores the leftover of its released lock, but another process sees it as live.
    await expect(
      lockDirectory(
        fileSystem,
        '/other',
        identity({ pid: 8 }, () => true),
      ),
    ).rejects.toMatchObject({
      code: 'STORE_IN_USE',
    });
    await lockDirectory(fileSystem, '/other', self);
    expect(await fileSystem.list('/other')).toHaveLength(1);
  });
});

import { AnswerDelay, delayFiles } from '@lic/testkit/internal';
import { onTestFinished } from 'vitest';
import { memoryStorage } from './memory-storage.ts';
import { testHostingStorage } from './testing/storage-suite.ts';

testHostingStorage('memory', async () => {
  const storage = memoryStorage({ runtime: { now: () => 1 } });
  // All customers share one file system.
  delayFiles(storage.customer('any').usage.fileSystem, AnswerDelay.withoutWorld(onTestFinished));
  return { storage, reopen: async () => storage };
});

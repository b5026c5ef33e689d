import { memoryStorage } from './memory-storage.ts';
import { testHostingStorage } from './testing/storage-suite.ts';

testHostingStorage('memory', async () => {
  const storage = memoryStorage({ runtime: { now: () => 1 } });
  return { storage, reopen: async () => storage };
});

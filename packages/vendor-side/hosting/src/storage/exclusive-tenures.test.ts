import { expect, it, vi } from 'vitest';
import { memoryStorage } from './memory-storage.ts';
import { usageNames } from './usage-files.ts';

it("stops pruning at a file that it can't remove, so that the usage record gets no gap", async () => {
  const storage = memoryStorage({ runtime: { now: () => 1 } });
  const { usage } = storage.customer('acme');
  const names = ['2020-01-01-000000000001.jsonl', '2020-01-02-000000000002.jsonl'];
  for (const name of names) await usage.fileSystem.open(`${usage.folder}/${name}`, 'create');
  vi.spyOn(usage.fileSystem, 'remove').mockRejectedValueOnce(new Error('The disk has failed.'));

  await expect(storage.pruneUsage?.('acme', () => names)).rejects.toThrow('The disk has failed.');
  expect(await usageNames(usage)).toEqual(names);
});

import { SimulatedDisk } from '@lic/testkit';
import { AnswerDelay, delayFiles } from '@lic/testkit/internal';
import { expect, it, onTestFinished } from 'vitest';
import { QuarantinedFiles } from './quarantined-files.ts';

it('a copy that does not fit leaves no part of itself', async () => {
  const disk = new SimulatedDisk();
  const fileSystem = delayFiles(disk.fileSystem(), AnswerDelay.withoutWorld(onTestFinished));
  const file = await fileSystem.open('/usage/records.jsonl', 'create');
  await file.write(new Uint8Array(1_000), 0, 1_000, 0);
  disk.capacityBytes = 1_500;
  const copied = new QuarantinedFiles(fileSystem, '/usage').copy('records.jsonl');
  await expect(copied).rejects.toMatchObject({ code: 'ENOSPC' });
  expect(disk.names()).toEqual(['records.jsonl']);
});

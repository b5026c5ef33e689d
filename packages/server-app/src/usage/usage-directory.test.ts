import { chainRecord, chainStart } from '@lic/core/internal';
import { SimulatedDisk } from '@lic/testkit';
import { AnswerDelay, delayFiles } from '@lic/testkit/internal';
import { expect, it, onTestFinished } from 'vitest';
import { UsageDirectory } from './usage-directory.ts';

function recordAfter(previousHash: string, n: number, event: string) {
  return { n, ...chainRecord(previousHash, { n, at: '2026-01-11T00:00:00.000Z', event }) };
}

it('continues after the last kept record as soon as a cut has returned', async () => {
  const fileSystem = delayFiles(new SimulatedDisk().fileSystem(), AnswerDelay.withoutWorld(onTestFinished));
  const directory = new UsageDirectory(fileSystem, '/usage');
  const kept = recordAfter(chainStart, 1, 'kept');
  await directory.open();
  await directory.append([kept, recordAfter(kept.hash, 2, 'of another log')]);

  await directory.cut(2);
  expect([directory.records, directory.hash]).toEqual([1, kept.hash]);

  const next = recordAfter(kept.hash, 2, 'next');
  await directory.append([next]);
  expect(await directory.read(1)).toEqual({ first: 1, records: 2, lines: [kept.line, next.line] });
});

import { silentLogger as logger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { expect, it } from 'vitest';
import { memoryFileSystem } from '../storage/memory-file-system.ts';
import { HostedReports } from './hosted-reports.ts';
import { reportLimits } from './report-limits.ts';
import { TestProcess, temporaryDirectory } from './reports.test.fixture.ts';

it('ends the process of an estimate that takes too long', async () => {
  let nowMs = 0;
  const running = new TestProcess();
  const estimate = async () => {
    nowMs += reportLimits.estimateMsMax / 4;
    return { progress: 0.1 };
  };
  const real = running.readerOf('');
  running.readerOf = () => ({ ...real, estimate });
  const reports = await HostedReports.start(
    { directory: await temporaryDirectory(), startProcess: () => running },
    // No timer fires, so the request gets the outcome instead of the progress.
    { logger, runtime: { ...runtime, monotonic: () => nowMs, setTimer: () => ({ cancel: () => {} }) } },
  );
  const usage = { fileSystem: memoryFileSystem(), folder: 'usage' };
  const { reader } = reports.open({ usage, logger, whileAwake: (work) => work() });
  await expect(reader.estimate?.({ feature: 'cad', nowMs: 0 })).rejects.toThrow('The estimate took longer than 120 s.');
  expect(running.isOver).toBe(true);
});

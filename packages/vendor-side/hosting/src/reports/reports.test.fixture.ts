import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LicError, type Runtime, silentLogger } from '@lic/interfaces';
import { runtime as realRuntime } from '@lic/runtime';
import type { UsageReader } from '@lic/usage';
import { directoryReader, withEstimates } from '@lic/usage/node';
import { onTestFinished } from 'vitest';
import { HostedReports } from './hosted-reports.ts';
import type { ReportProcess } from './reader-pool.ts';
import type { ReportLimits } from './report-limits.ts';

/** The real reader in this process. A test can hold its summaries back. */
export class TestProcess implements ReportProcess {
  isOver = false;
  readonly #ended = latch();
  readonly #beforeSummary: () => Promise<void>;

  constructor(beforeSummary: () => Promise<void> = async () => {}) {
    this.#beforeSummary = beforeSummary;
  }

  readerOf(directory: string): Required<UsageReader> {
    const reader = withEstimates(directoryReader(directory), realRuntime);
    return {
      ...reader,
      summary: async (query) => {
        await Promise.race([this.#beforeSummary(), this.#ended.promise]);
        if (this.isOver) throw new LicError('USAGE_RECORD_UNREADABLE', 'The process has ended.');
        return reader.summary(query);
      },
    };
  }

  async end(): Promise<void> {
    this.isOver = true;
    this.#ended.resolve();
  }
}

export async function temporaryDirectory(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'lic-test-'));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  return directory;
}

/** Reports whose temporary files are in a directory of the test. */
export async function testReports(runtime: Runtime, limits: Partial<ReportLimits> = {}) {
  const directory = await temporaryDirectory();
  const hooks = { beforeSummary: async (): Promise<void> => {} };
  const startProcess = () => new TestProcess(() => hooks.beforeSummary());
  const reports = await HostedReports.start({ directory, limits, startProcess }, { runtime, logger: silentLogger });
  const mirrors = async () => (await readdir(directory)).map((name) => join(directory, name));
  return { reports, hooks, mirrors };
}

/** A promise that a test resolves by hand. */
export function latch(): { readonly promise: Promise<void>; readonly resolve: () => void } {
  let resolve = (): void => {};
  const promise = new Promise<void>((settle) => {
    resolve = settle;
  });
  return { promise, resolve };
}

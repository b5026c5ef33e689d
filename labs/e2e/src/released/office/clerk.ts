import { readFile } from 'node:fs/promises';
import { lic } from '@lic/command/src/testing/lic.ts';
import { parseLicense } from '@lic/core';
import { hourMs } from '@lic/runtime/internal/durations';
import { expect, onTestFinished, vi } from 'vitest';

/** Runs today's `lic`, expects it to succeed, and resolves to its output. */
export async function succeeds(...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await lic(...args);
  expect(code, stdout + stderr).toBe(0);
  return stdout;
}

/** Sets the clock to an hour after the license at `path` was issued, until the test ends. */
export async function setClockAfter(path: string): Promise<void> {
  vi.setSystemTime(Date.parse(parseLicense(await readFile(path, 'utf8')).issuedAt) + hourMs);
  onTestFinished(() => {
    vi.useRealTimers();
  });
}

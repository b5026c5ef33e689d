import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';

/** Creates a directory that is removed after the test. Returns a function that builds paths inside it. */
export async function temporaryDirectory(): Promise<(...names: readonly string[]) => string> {
  const path = await mkdtemp(join(tmpdir(), 'lic-test-'));
  onTestFinished(() => rm(path, { recursive: true, force: true }));
  return (...names) => join(path, ...names);
}

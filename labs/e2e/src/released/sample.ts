import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { StatusReport } from '@lic/protocol';
import { TemporaryDirectory } from '@lic/support/temporary-directory';

/** The directory with the data that a release has stored. */
export const sampleOf = (name: string): string => join(import.meta.dirname, 'samples', name);

/** `status` is the last output of the release's own `lic status`. */
export async function readSample(
  sample: string,
): Promise<{ readonly status: StatusReport; readonly vendorKey: string }> {
  const read = (path: string): Promise<string> => readFile(join(sample, path), 'utf8');
  return { status: JSON.parse(await read('status.json')), vendorKey: (await read('triad/vendor/vendor.pub')).trim() };
}

/** A copy that a test may change. */
export async function copyOf(sample: string): Promise<TemporaryDirectory> {
  const directory = await TemporaryDirectory.make();
  await cp(sample, directory.path, { recursive: true });
  return directory;
}

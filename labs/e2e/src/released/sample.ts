import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { StatusReport } from '@lic/protocol';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { extract } from 'tar';
import type { SampledRelease } from './releases.ts';

/** The path of the archive with the data that a release has stored. */
export const archiveOf = ({ version }: SampledRelease): string =>
  join(import.meta.dirname, 'samples', `${version}.tar.gz`);

/**
 * Unpacks a release's sample into a directory that the test may change.
 *
 * @param part A directory of the archive, such as `shop/postgres`. Only its contents are unpacked. Default: all.
 */
export async function unpackSample(release: SampledRelease, part?: string): Promise<TemporaryDirectory> {
  const directory = await TemporaryDirectory.make();
  const paths = part === undefined ? [] : [part];
  const strip = part?.split('/').length ?? 0;
  // The files are small, so synchronous writes are much faster.
  extract({ file: archiveOf(release), cwd: directory.path, strip, strict: true, noMtime: true, sync: true }, paths);
  return directory;
}

/** Reads what tests expect of an unpacked sample's triad. `status` is the last output of the release's `lic status`. */
export async function readTriadFacts(
  sample: TemporaryDirectory,
): Promise<{ readonly status: StatusReport; readonly vendorKey: string }> {
  const read = (path: string): Promise<string> => readFile(sample.at(path), 'utf8');
  return { status: JSON.parse(await read('status.json')), vendorKey: (await read('triad/vendor/vendor.pub')).trim() };
}

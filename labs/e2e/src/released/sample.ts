import { cp, readdir, readFile, rename } from 'node:fs/promises';
import { basename, join } from 'node:path';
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

/** Git would obey a sample's own `.gitignore` and `.gitattributes`, so they are stored with this ending. */
const gitFileEnding = '.stored';

/** Gives git's files in a new sample the ending with which they are stored. */
export async function renameGitFiles(directory: string): Promise<void> {
  for (const name of await readdir(directory, { recursive: true }))
    if (basename(name).startsWith('.git')) await rename(join(directory, name), join(directory, name + gitFileEnding));
}

/** A copy that a test may change. Git's files have their names again. */
export async function copyOf(sample: string): Promise<TemporaryDirectory> {
  const directory = await TemporaryDirectory.make();
  await cp(sample, directory.path, { recursive: true });
  for (const name of await readdir(directory.path, { recursive: true }))
    if (name.endsWith(gitFileEnding))
      await rename(directory.at(name), directory.at(name.slice(0, -gitFileEnding.length)));
  return directory;
}

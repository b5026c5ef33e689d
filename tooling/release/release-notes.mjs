// The two pages in a release's directory, for readers who have nothing else.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { manifestOf } from '../workspace/packages.mjs';
import { root } from '../workspace/process.mjs';
import { write } from './files.mjs';
import { writeChangelog } from './manual.mjs';

/** Writes the README and the changelog, and returns their paths. @param {string} directory */
export const writeReleaseNotes = (directory) => {
  const readme = join(directory, 'README.md');
  const template = readFileSync(join(root, 'packaging/release-readme.md'), 'utf8');
  write(readme, template.replaceAll('VERSION', manifestOf(root).version));
  return [readme, writeChangelog(directory)];
};
